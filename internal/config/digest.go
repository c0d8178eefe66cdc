package config

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// Digest returns a hash of the settings that decide what evenkeel finds in a cluster. They include passwords, so the
// hash must not leave the host.
//
// A command may compare it with the hash of another release, so a new field needs the digest:"omitzero" tag. A field
// that only selects series has a hashed tag, with the text that stands for it in every release.
func (c Cluster) Digest() string {
	c.ExternalURL = ""
	c.AlertLabels = nil
	c.SharesState = false
	c.Rebalance.TrustsRestarts = false
	if c.Shard.Whole() {
		c.Shard = Shard{}
	}
	hash := sha256.New()
	writeValue(hash, reflect.ValueOf(c))
	return hex.EncodeToString(hash.Sum(nil))
}

// writeValue writes a value without the addresses that fmt would print, and with the secrets that encoders would hide.
func writeValue(w io.Writer, v reflect.Value) {
	if v.Type() == reflect.TypeFor[regexp.Regexp]() {
		// The first field is the source of the expression.
		v = v.Field(0)
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			writeValue(w, v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			writeField(w, v.Type().Field(i), v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			writeValue(w, v.Index(i))
		}
	case reflect.Map:
		var entries []string
		for key, value := range v.Seq2() {
			var entry strings.Builder
			writeValue(&entry, key)
			writeValue(&entry, value)
			entries = append(entries, entry.String())
		}
		slices.Sort(entries)
		fmt.Fprint(w, entries)
	case reflect.String:
		fmt.Fprintf(w, "%q", v.String())
	default:
		fmt.Fprint(w, v)
	}
	fmt.Fprint(w, ";")
}

func writeField(w io.Writer, field reflect.StructField, v reflect.Value) {
	if text, isConstant := field.Tag.Lookup("hashed"); isConstant {
		fmt.Fprint(w, text, ";")
		return
	}
	if field.Tag.Get("digest") == "omitzero" {
		if v.IsZero() {
			return
		}
		fmt.Fprint(w, field.Name)
	}
	writeValue(w, v)
}
