package exporter

import (
	"bufio"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

// maxResponse is the maximum size of a response in bytes, without text from the request.
const maxResponse = 256 << 10

// FuzzRequest sends arbitrary requests. None may panic, fail, reload the configuration without
// POST, return a huge response or redirect to another site.
func FuzzRequest(f *testing.F) {
	for _, target := range []string{
		"/",
		"/clusters/a",
		"/clusters/%2e%2e",
		"/clusters/a/topics/%3Ct%3E?q=%ff&sort=-lag&page=-9",
		"/clusters/a/groups//..",
		"/clusters/a/groups?show=%00&page=99999999999999999999",
		"/assets/%2e%2e%2fpage.html",
		"/assets/page.html",
		"/metrics",
		"/metrics?collect[]=%zz&x=1;y",
		"/api/v1/clusters",
		"/api/v1/clusters/a",
		"/api/v1/clusters/%2e%2e",
		"/api/v1/clusters/%00%ff",
		"/api/v1/clusters/a/b",
		"/api/v1/clusters/a/incidents?at=%ff&limit=-1&broker=99999999999",
		"/api/v1/clusters/a/incidents/%2e%2e",
		"/api/v1/history/a",
		"/-/healthy",
		"/-/ready",
		"/-/reload",
		"//evil.example.net/..",
		"/a/../metrics",
		"/runbooks/%2fetc%2fpasswd",
		"*",
		"http://x/metrics",
	} {
		for _, method := range []string{"GET", "HEAD", "POST", "OPTIONS"} {
			f.Add(method, target, "application/openmetrics-text;version=1.0.0,*/*;q=0.1", "gzip;q=0.5, *;q=0", "Origin: http://evil.example.net")
		}
	}
	f.Add("CONNECT", "x:443", "\"", ";;=,", "Range: bytes=0-")
	f.Add("GET", "/metrics", "text/plain;q=NaN", "*", "Transfer-Encoding: chunked")
	reloads := 0
	cfg, err := config.Parse("test.yml", []byte(twoClusters))
	if err != nil {
		f.Fatal(err)
	}
	e := newExporter(f, twoClusters, Options{EnableLifecycle: true, Authenticates: authenticated, Load: func() (*config.Config, error) {
		reloads++
		return cfg, nil
	}})
	publishAt(e.watchers[0], time.Now().Add(time.Hour)) // stays fresh while the fuzzer runs
	handler := DefaultLimits.handler(e.Handler())
	f.Fuzz(func(t *testing.T, method, target, accept, encoding, other string) {
		raw := method + " " + target + " HTTP/1.1\r\nHost: x\r\nAccept: " + accept + "\r\nAccept-Encoding: " + encoding + "\r\n" + other + "\r\n\r\n"
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(raw)))
		if err != nil {
			return // net/http responds with 400
		}
		before := reloads
		w := recorder{httptest.NewRecorder()}
		handler.ServeHTTP(w, r)
		if acted := reloads != before; acted && (r.Method != http.MethodPost || r.URL.Path != "/-/reload") {
			t.Errorf("reloaded by %q", raw)
		}
		if w.Code >= 500 && (w.Code != http.StatusServiceUnavailable || r.URL.Path != "/-/ready") {
			t.Errorf("%d for %q:\n%s", w.Code, raw, w.Body)
		}
		if w.Body.Len() > maxResponse+8*len(raw) {
			t.Errorf("%d bytes in response to %q", w.Body.Len(), raw)
		}
		if to := w.Header().Get("Location"); to != "" {
			if u, err := url.Parse(to); err != nil || u.Host != "" && u.Host != r.Host || strings.HasPrefix(to, "//") {
				t.Errorf("%q redirects to %q", raw, to)
			}
		}
	})
}

// recorder accepts write deadlines.
type recorder struct{ *httptest.ResponseRecorder }

func (recorder) SetWriteDeadline(time.Time) error { return nil }

// allMethods are the methods of net/http and an unknown one.
var allMethods = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "BREW"}

// newReloadable returns an exporter with the lifecycle API and its number of reloads.
func newReloadable(t *testing.T) (e *Exporter, reloads *int) {
	t.Helper()
	reloads = new(int)
	e = newExporter(t, twoClusters, Options{EnableLifecycle: true, Authenticates: authenticated, Load: func() (*config.Config, error) {
		*reloads++
		return config.Parse("test.yml", []byte(twoClusters))
	}})
	publishAt(e.watchers[0], time.Now())
	return e, reloads
}

// splitPattern returns the method and an example path of a route.
func splitPattern(pattern string) (method, path string) {
	method, path, _ = strings.Cut(pattern, " ")
	return method, strings.NewReplacer("{$}", "", "{name}", "a", "{topic}", "t", "{group...}", "g", "{broker}", "1", "{asset}", "page.css").Replace(path)
}

func TestMethods(t *testing.T) {
	e, reloads := newReloadable(t)
	watchers := e.currentWatchers()
	for pattern := range e.routes() {
		own, path := splitPattern(pattern)
		allowed := []string{own}
		if own == "GET" {
			allowed = append(allowed, "HEAD")
		} else if own != "POST" {
			t.Errorf("%s: unexpected method", pattern)
		}
		for _, method := range allMethods {
			if method == "POST" && own == "POST" {
				continue // has an effect
			}
			res, text := fetch(t, e, method, path)
			switch refused := res.StatusCode == http.StatusMethodNotAllowed; {
			case refused == slices.Contains(allowed, method):
				t.Errorf("%s %s: %d %s", method, path, res.StatusCode, text)
			case refused && res.Header.Get("Allow") != strings.Join(allowed, ", "):
				t.Errorf("%s %s: Allow: %q", method, path, res.Header.Get("Allow"))
			}
		}
	}
	if *reloads != 0 || !slices.Equal(watchers, e.currentWatchers()) {
		t.Errorf("reloaded %d times without POST", *reloads)
	}
	if res, text := fetch(t, e, "POST", "/-/reload"); res.StatusCode != http.StatusOK || *reloads != 1 {
		t.Errorf("POST /-/reload: %d %s, reloaded %d times", res.StatusCode, text, *reloads)
	}
}

// TestForeignHosts sends requests as a browser does after DNS rebinding.
func TestForeignHosts(t *testing.T) {
	for _, c := range []struct {
		allowed, host string
		status        int
	}{
		{"", "evil.example.net", http.StatusOK}, // the default
		{"evenkeel.example.org", "evil.example.net", http.StatusForbidden},
		{"evenkeel.example.org", "evil.example.net:9308", http.StatusForbidden},
		{"evenkeel.example.org", "127.0.0.1.example.net", http.StatusForbidden},
		{"evenkeel.example.org", "Evenkeel.example.org:9308", http.StatusOK},
		{"evenkeel.example.org", "10.1.2.3:9308", http.StatusOK}, // Prometheus and the kubelet
		{"evenkeel.example.org", "[2001:db8::1]", http.StatusOK},
		{"evenkeel.example.org", "localhost:9308", http.StatusOK},
	} {
		e := newExporter(t, twoClusters+"web: {allowed_hosts: ["+c.allowed+"]}\n", Options{})
		r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
		w := httptest.NewRecorder()
		r.Host = c.host
		e.Handler().ServeHTTP(w, r)
		if w.Code != c.status {
			t.Errorf("host %s, allowed %q: status %d, want %d", c.host, c.allowed, w.Code, c.status)
		}
	}
}

// TestReloadFromBrowser checks that browsers need a login to reload, but programs do not.
func TestReloadFromBrowser(t *testing.T) {
	e, reloads := newReloadable(t)
	e.opts.Authenticates = nil
	r := httptest.NewRequest(http.MethodPost, "/-/reload", nil)
	r.Header.Set("Origin", "http://"+r.Host)
	w := httptest.NewRecorder()
	e.Handler().ServeHTTP(w, r)
	if w.Code != http.StatusForbidden || *reloads != 0 {
		t.Errorf("browser: %d %s, reloaded %d times", w.Code, w.Body, *reloads)
	}
	if res, text := fetch(t, e, "POST", "/-/reload"); res.StatusCode != http.StatusOK || *reloads != 1 {
		t.Errorf("program: %d %s, reloaded %d times", res.StatusCode, text, *reloads)
	}
}

// TestCrossOriginPostIsRejected sends requests to the host example.com.
func TestCrossOriginPostIsRejected(t *testing.T) {
	e, reloads := newReloadable(t)
	for _, c := range []struct {
		refused bool
		header  []string
	}{
		{true, []string{"Sec-Fetch-Site", "cross-site", "Origin", "https://evil.example.net"}},
		{true, []string{"Sec-Fetch-Site", "same-site", "Origin", "https://other.example.com"}},
		{true, []string{"Origin", "http://evil.example.net"}}, // browsers do not send Sec-Fetch-Site over plain HTTP
		{true, []string{"Origin", "null"}},
		{false, []string{"Sec-Fetch-Site", "same-origin", "Origin", "https://example.com"}},
		{false, []string{"Origin", "http://example.com"}},
		{false, nil}, // not a browser
	} {
		for pattern := range e.routes() {
			method, path := splitPattern(pattern)
			if method != "POST" {
				continue
			}
			before := *reloads
			res, text := fetch(t, e, method, path, c.header...)
			// Rebalance commands are rejected without authentication.
			if got := res.StatusCode == http.StatusForbidden && !strings.Contains(text, "authentication is required"); got != c.refused {
				t.Errorf("%s with %q: %d %s", path, c.header, res.StatusCode, text)
			}
			if path == "/-/reload" && (*reloads == before) != c.refused {
				t.Errorf("with %q it was reloaded %d times", c.header, *reloads-before)
			}
		}
	}
}

// TestBrowserHeaders checks that all responses have the headers, and that the page complies with
// its content security policy.
func TestBrowserHeaders(t *testing.T) {
	e, _ := newReloadable(t)
	for pattern := range e.routes() {
		method, path := splitPattern(pattern)
		res, _ := fetch(t, e, method, path)
		for name, value := range browserHeaders {
			if got := res.Header.Get(name); got != value {
				t.Errorf("%s: got %s: %q", pattern, name, got)
			}
		}
	}
	_, page := fetch(t, e, "GET", "/")
	beyond := regexp.MustCompile(`(?i)<style|<script>|(src|href)="(https?:)?//|<img|<iframe|<form|<base|<object|\sstyle=|\son[a-z]+=|javascript:`)
	if found := beyond.FindString(page); found != "" {
		t.Errorf("the content security policy does not allow %q", found)
	}
}

func TestWebConfigurationOverridesHeaders(t *testing.T) {
	h := http.Header{"X-Frame-Options": {"SAMEORIGIN"}}
	withHeaders(http.NotFoundHandler()).ServeHTTP(headersOnly{h}, new(http.Request))
	if got := h.Values("X-Frame-Options"); !slices.Equal(got, []string{"SAMEORIGIN"}) || h.Get("Referrer-Policy") != "no-referrer" {
		t.Errorf("got %v", h)
	}
}

// headersOnly is a response writer with existing headers.
type headersOnly struct{ h http.Header }

func (w headersOnly) Header() http.Header { return w.h }

func (w headersOnly) Write(p []byte) (int, error) { return len(p), nil }

func (w headersOnly) WriteHeader(int) {}
