package page

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

type testRow struct {
	name string
	lag  *int
}

func TestSelectRows(t *testing.T) {
	rows := []testRow{{"Orders", new(5)}, {"billing", nil}, {"payments", new(70)}}
	names := func(target string) string {
		selected, table := selectRows(httptest.NewRequest(http.MethodGet, target, nil), rows,
			func(r *testRow) string { return r.name }, func(r *testRow) bool { return r.lag != nil },
			byName("name", func(row *testRow) string { return row.name }),
			byAmount("lag", func(row *testRow) *int { return row.lag }))
		text := fmt.Sprint(table.Found)
		for _, r := range selected {
			text += " " + r.name
		}
		return text
	}
	for target, want := range map[string]string{
		"/":                         "3 Orders billing payments",
		"/?q=ORD":                   "1 Orders",
		"/?q=+bill+":                "1 billing",
		"/?q=nothing":               "0",
		"/?show=bad":                "2 Orders payments",
		"/?sort=lag":                "3 payments Orders billing", // unknown values are last
		"/?sort=-name":              "3 payments Orders billing",
		"/?sort=name":               "3 billing Orders payments",
		"/?sort=-lag":               "3 Orders payments billing",
		"/?sort=missing&page=x":     "3 Orders billing payments",
		"/?page=99":                 "3 Orders billing payments",
		"/?page=-1&q=pay&sort=name": "1 payments",
	} {
		if got := names(target); got != want {
			t.Errorf("%s: %s, want %s", target, got, want)
		}
	}
}

func TestTableAddresses(t *testing.T) {
	rows := make([]int, 2*rowsPerPage+1)
	get := func(target string) *tableState {
		_, table := selectRows(httptest.NewRequest(http.MethodGet, target, nil), rows, func(*int) string { return "a&b" }, func(*int) bool { return true },
			byAmount("lag", func(n *int) *int { return n }), byID("id", func(n *int) *int { return n }))
		return table
	}
	first := get("/?q=a%26b&sort=lag&other=x")
	last := get("/?page=3")
	for _, tt := range []struct{ got, want string }{
		{first.Next, "?page=2&q=a%26b&sort=lag"},
		{first.Previous, ""},
		{get("/?broker=7&owner=a&q=a").Next, "?broker=7&owner=a&page=2&q=a"},
		{get("/?group=g&topic=t&q=a&before=x&page=2").Kept().Encode(), "group=g&topic=t"},
		{first.Column("lag", "Lag", "").Address, "?q=a%26b&sort=-lag"},
		{first.Column("lag", "Lag", "").Order, "descending"},
		{first.Column("id", "ID", "").Order, "none"},
		{get("/?sort=-lag").Column("lag", "Lag", "").Order, "ascending"},
		{get("/?sort=id").Column("id", "ID", "").Order, "ascending"},
		{get("/?sort=-id").Column("id", "ID", "").Order, "descending"},
		{first.Column("name", "Name", "").Address, "?q=a%26b&sort=name"},
		{first.Filter("bad", "Bad").Address, "?q=a%26b&show=bad&sort=lag"},
		{last.Next, ""},
		{last.Previous, "?page=2"},
		{fmt.Sprint(last.From, last.To), fmt.Sprint(2*rowsPerPage+1, 2*rowsPerPage+1)},
		{get("/?sort=-lag&page=2").Column("lag", "Lag", "").Address, "?"},
	} {
		if tt.got != tt.want {
			t.Errorf("%s, want %s", tt.got, tt.want)
		}
	}
}

func TestSearchBrokers(t *testing.T) {
	rows := make([]brokerRow, 3)
	for i, id := range []int32{1, 2, 12} {
		rows[i].ID = id
		rows[i].Address = fmt.Sprintf("10.0.2.%d:%d", id, 9092+i)
		rows[i].Rack = fmt.Sprint("Zone-", i)
	}
	for query, want := range map[string]string{
		"":            "[1 2 12]",
		"2":           "[2]",
		" Broker 12 ": "[12]",
		"9093":        "[2]",
		"broker 9093": "[]",
		"10.0.2.1":    "[1 12]",
		"zone-2":      "[12]",
	} {
		var found []int32
		for i := range rows {
			if searchBrokers(query)(&rows[i]) {
				found = append(found, rows[i].ID)
			}
		}
		if got := fmt.Sprint(found); got != want {
			t.Errorf("%q finds %s, want %s", query, got, want)
		}
	}
}
