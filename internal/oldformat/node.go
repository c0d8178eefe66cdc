package oldformat

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"io"
	"slices"
	"time"
)

// node is a JSON value. It is only split into its children when they are needed, and shares its bytes with the
// document, so that a large file is neither decoded twice nor copied.
//
// A nil node is a missing value. It can be read like an empty one, and ignores changes.
type node struct {
	raw       []byte
	isSplit   bool
	isChanged bool
	members   map[string]*node
	items     []*node
}

// object is a new JSON object. Its values may be nodes.
type object map[string]any

// convert applies changes to a document. It returns the same bytes if there are none.
func convert(data []byte, change func(*node)) []byte {
	root := &node{raw: bytes.TrimSpace(data)}
	change(root)
	if !root.hasChanges() {
		return data
	}
	return root.encode()
}

func newNode(value any) *node {
	// Only values that were read from JSON are stored, so there is no error.
	raw, _ := json.Marshal(value)
	return &node{raw: raw}
}

// at returns the member at a path of keys, or nil.
func (n *node) at(path ...string) *node {
	for _, key := range path {
		n = n.byKey()[key]
	}
	return n
}

// byKey returns the members of an object, except those that are null.
func (n *node) byKey() map[string]*node {
	if n == nil {
		return nil
	}
	n.split()
	return n.members
}

// list returns the items of an array.
func (n *node) list() []*node {
	if n == nil {
		return nil
	}
	n.split()
	return n.items
}

func (n *node) isList() bool { return n != nil && jsontext.Value(n.raw).Kind() == '[' }

// as decodes the value. What is missing or has another type is zero.
func (n *node) as[T any]() T {
	var value T
	if n != nil {
		_ = json.Unmarshal(n.encode(), &value)
	}
	return value
}

func (n *node) text() string    { return n.as[string]() }
func (n *node) isTrue() bool    { return n.as[bool]() }
func (n *node) time() time.Time { return n.as[time.Time]() }

// set adds or replaces a member of an object.
func (n *node) set(key string, value any) {
	if n.byKey() == nil {
		return
	}
	n.members[key] = newNode(value)
	n.isChanged = true
}

// ensure returns a member of an object, which it adds as an empty object if it is missing.
func (n *node) ensure(key string) *node {
	if n.at(key) == nil {
		n.set(key, object{})
	}
	return n.at(key)
}

// take removes a member of an object, and returns it.
func (n *node) take(key string) *node {
	member := n.at(key)
	if member != nil {
		delete(n.members, key)
		n.isChanged = true
	}
	return member
}

// split finds the children. A malformed value has none, so it is left for the caller's decoder to report.
func (n *node) split() {
	if n.isSplit {
		return
	}
	n.isSplit = true
	decoder := jsontext.NewDecoder(bytes.NewBuffer(n.raw), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	start, err := decoder.ReadToken()
	if err != nil {
		return
	}
	kind := start.Kind()
	if kind != '{' && kind != '[' {
		return
	}
	children, isValid := readChildren(decoder, n.raw)
	if !isValid {
		return
	}
	if kind == '[' {
		n.items = children
		return
	}
	n.members = make(map[string]*node, len(children)/2)
	for i := 0; i < len(children); i += 2 {
		if value := children[i+1]; string(value.raw) != "null" {
			// The decoder has checked the key.
			key, _ := jsontext.AppendUnquote(nil, children[i].raw)
			n.members[string(key)] = value
		}
	}
}

// readChildren reads the rest of an array, or the alternating keys and values of an object.
func readChildren(decoder *jsontext.Decoder, raw []byte) (children []*node, isValid bool) {
	for decoder.PeekKind() != '}' && decoder.PeekKind() != ']' {
		value, err := decoder.ReadValue()
		if err != nil {
			return nil, false
		}
		end := int(decoder.InputOffset())
		children = append(children, &node{raw: raw[end-len(value) : end]})
	}
	if _, err := decoder.ReadToken(); err != nil {
		return nil, false
	}
	_, err := decoder.ReadToken()
	return children, errors.Is(err, io.EOF)
}

func (n *node) hasChanges() bool {
	for _, member := range n.members {
		if member.hasChanges() {
			return true
		}
	}
	return n.isChanged || slices.ContainsFunc(n.items, (*node).hasChanges)
}

func (n *node) encode() []byte {
	if !n.hasChanges() {
		return n.raw
	}
	return newNode(n).raw
}

// MarshalJSONTo writes the value with its changes.
func (n *node) MarshalJSONTo(out *jsontext.Encoder) error {
	switch {
	case !n.hasChanges():
		return out.WriteValue(n.raw)
	case n.members != nil:
		return jsonv2.MarshalEncode(out, n.members)
	default:
		return jsonv2.MarshalEncode(out, n.items)
	}
}
