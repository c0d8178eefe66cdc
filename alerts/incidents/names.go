package incidents

import (
	"slices"
	"strings"
)

const (
	// maxTextBytes and maxNameBytes keep the record small, however long the names and errors from the cluster are.
	maxTextBytes = 500
	maxNameBytes = 250
	maxNames     = 6000
)

// add adds a name, and reports whether there was room for it.
func (n *Names) add(name string) bool {
	i, found := slices.BinarySearch(n.Names, name)
	if found || len(n.Names) >= maxNames {
		return found
	}
	n.Names = slices.Insert(n.Names, i, name)
	return true
}

// limit returns at most some of the names.
func (n Names) limit(most int) Names {
	if len(n.Names) <= most {
		return n
	}
	return Names{Names: slices.Clone(n.Names[:most]), More: n.More + len(n.Names) - most}
}

func shorten(text string) string { return cut(text, maxTextBytes) }

func shortenName(name string) string { return cut(name, maxNameBytes) }

// cut also replaces invalid UTF-8, which would not survive JSON.
func cut(text string, most int) string {
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "…"
	}
	return strings.ToValidUTF8(text, "?")
}
