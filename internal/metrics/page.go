package metrics

// Page is the answer to a scrape.
type Page struct {
	chunks []chunk
}

// NewPage returns a page with the samples of all parts, in the Prometheus text format or in OpenMetrics without the
// last line, "# EOF". Families are in the given order, clusters in the order of parts. Families without samples are
// omitted.
func NewPage(openMetrics bool, order []*Family, parts ...Part) *Page {
	byFamily := make(map[string][]chunk, len(order))
	for _, part := range parts {
		for _, s := range part.segments {
			byFamily[s.family.Name] = append(byFamily[s.family.Name], s.chunk)
		}
	}
	p := &Page{}
	for _, f := range order {
		if len(byFamily[f.Name]) > 0 {
			p.Append([]byte(header(f, openMetrics)))
			p.chunks = append(p.chunks, byFamily[f.Name]...)
		}
	}
	return p
}

// Append adds text to the end of the page.
func (p *Page) Append(text []byte) {
	p.chunks = append(p.chunks, chunkOf(text))
}
