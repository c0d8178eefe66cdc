package page

import (
	"net/url"
	"strconv"
)

// portion is the shown part of a list that shares its page with others.
type portion[T any] struct {
	Rows  []T
	Total int
	// More is the number of entries after Rows, and Next is their address.
	More int
	Next string
	// First is the address of the beginning. It is empty if that is shown.
	First string
}

// newPortion returns rows for the first few entries of a list. With ?NAME=N, it skips N entries and returns a page of
// rows. The name is also the ID of the list's element.
func newPortion[E, T any](query url.Values, name string, all []E, few int, newRow func(E) T) portion[T] {
	address := query.Clone()
	address.Del(name)
	p := portion[T]{Total: len(all)}
	limit := few
	// The list may have shrunk since the link was made.
	if skipped, _ := strconv.Atoi(query.Get(name)); skipped > 0 && skipped < len(all) {
		all = all[skipped:]
		limit = rowsPerPage
		p.First = "?" + address.Encode() + "#" + name
	}
	shown := shorten(all, limit)
	for _, entry := range shown.Names {
		p.Rows = append(p.Rows, newRow(entry))
	}
	p.More = shown.More
	address.Set(name, strconv.Itoa(p.Total-p.More))
	p.Next = "?" + address.Encode() + "#" + name
	return p
}
