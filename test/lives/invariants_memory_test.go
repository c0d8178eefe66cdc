package lives

import (
	"log/slog"
	"reflect"
	"regexp"
	"strings"
	"testing/synctest"

	"github.com/evenkeel/evenkeel/exporter/state"
)

// checkMemory checks that neither the memory of evenkeel nor its state file contains the names of deleted things.
func (l *life) checkMemory(names []string) {
	synctest.Wait()
	file, err := state.Read(l.evenkeel.stateFile(), slog.New(slog.DiscardHandler))
	if err != nil {
		panic(err)
	}
	for where, root := range map[string]any{"the memory": l.evenkeel.exporter, "the state file": file} {
		w := &heapWalk{visited: map[visit]bool{}, strings: map[string]string{}}
		w.walk(reflect.ValueOf(root), "")
		for _, name := range names {
			if path, found := w.strings[name]; found {
				l.violate(where+" keeps what was deleted", "%s is in %s", name, path)
			}
		}
	}
}

// heapWalk finds the strings that a value refers to.
type heapWalk struct {
	visited map[visit]bool
	// strings contains the fields that lead to each.
	strings map[string]string
}

type visit struct {
	address uintptr
	typ     reflect.Type
}

func (w *heapWalk) walk(v reflect.Value, path string) {
	switch v.Kind() {
	case reflect.String:
		w.strings[v.String()] = path
	case reflect.Interface:
		w.walk(v.Elem(), path)
	case reflect.Pointer:
		if key := (visit{v.Pointer(), v.Type()}); !w.visited[key] {
			w.visited[key] = true
			w.walk(v.Elem(), path)
		}
	case reflect.Struct:
		w.walkFields(v, path)
	case reflect.Map:
		for entries := v.MapRange(); entries.Next(); {
			w.walk(entries.Key(), path)
			w.walk(entries.Value(), path)
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			w.walk(v.Index(i), path)
		}
	}
}

// leftOut matches the types that may name deleted things: the simulation, the configuration, and the records of past
// elections, whose size is limited.
var leftOut = regexp.MustCompile(`^(simulation|lives|config)\.|^rebalance\.(Run|State)$`)

// walkFields walks the types of evenkeel.
func (w *heapWalk) walkFields(v reflect.Value, path string) {
	pkg := v.Type().PkgPath()
	if pkg == "sync/atomic" && strings.HasPrefix(v.Type().Name(), "Pointer[") {
		// Its first field is an empty array of the pointer's type.
		w.walk(reflect.NewAt(v.Type().Field(0).Type.Elem().Elem(), v.FieldByName("v").UnsafePointer()), path)
		return
	}
	if !strings.Contains(pkg, "/evenkeel/") || leftOut.MatchString(v.Type().String()) {
		return
	}
	for i := range v.NumField() {
		w.walk(v.Field(i), path+"."+v.Type().Field(i).Name)
	}
}
