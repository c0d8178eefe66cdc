package test

import (
	"flag"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	modulePrefix  = "github.com/evenkeel/evenkeel/"
	namesFile     = "testdata/exported_names.txt"
	recordCommand = "go test ./test -run TestExportedNames -record"
	reuseNotice   = "This package is not meant for reuse by other modules."
	// comparableSuffix marks a struct that other modules can compare, or use as a map key.
	comparableSuffix = ".=="
)

// The flag is not part of make update, so that no name is recorded by accident.
var record = flag.Bool("record", false, "add new exported names to "+namesFile)

// TestExportedNames compares the names that another module can use with the recorded ones, and which structs it can compare.
func TestExportedNames(t *testing.T) {
	content, err := os.ReadFile(namesFile)
	if err != nil {
		t.Fatal(err)
	}
	recorded := strings.Fields(string(content))
	exported := exportedNames(t)

	if removed := without(recorded, exported); len(removed) > 0 {
		t.Errorf("Other modules can no longer use these names:\n\n%s\n\n"+
			"Restore those that were in a release. If a name was never released, or only its internal type "+
			"was renamed or moved, delete its line from test/%s. A struct loses %s by gaining a slice, map or function, "+
			"even an unexported one: put that behind a pointer.", strings.Join(removed, "\n"), namesFile, comparableSuffix)
	}
	added := without(exported, recorded)
	switch {
	case len(added) == 0:
	case *record:
		all := slices.Concat(recorded, added)
		slices.Sort(all)
		if err := os.WriteFile(namesFile, []byte(strings.Join(all, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("Other modules could use these new names, and the next release would have to keep them:\n\n%s\n\n"+
			"Unexport them, or move them to an internal package. Instead of adding a method to an internal type, "+
			"write a function. If they must be exported, as fields of the HTTP API must, run: %s",
			strings.Join(added, "\n"), recordCommand)
	}
}

func TestComparableStructsAreRecorded(t *testing.T) {
	pkg := types.NewPackage(modulePrefix+"p", "p")
	list := types.NewSlice(types.Typ[types.Int])
	for field, want := range map[types.Type]bool{list: false, types.NewPointer(list): true} {
		fields := types.NewStruct([]*types.Var{types.NewField(token.NoPos, pkg, "hidden", field, false)}, nil)
		names := nameSet{}
		names.addNamed(types.NewNamed(types.NewTypeName(token.NoPos, pkg, "T", nil), fields, nil))
		if got := names["p.T"+comparableSuffix]; got != want {
			t.Errorf("with a field of type %s: got %t, want %t", field, got, want)
		}
	}
}

func TestPackagesDiscourageReuse(t *testing.T) {
	for _, pkg := range importablePackages(t) {
		doc := packageComment(t, pkg)
		if !strings.Contains(strings.Join(strings.Fields(doc), " "), reuseNotice) {
			t.Errorf("Move %s under internal, or add to its package comment: %s", pkg, reuseNotice)
		}
	}
}

func packageComment(t *testing.T, pkg string) (doc string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", strings.TrimPrefix(pkg, modulePrefix), "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(name, "_test.go") {
			doc += file.Doc.Text()
		}
	}
	return doc
}

// without returns the names that are not among the others.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func runGo(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = ".."
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", cmd, err)
	}
	return string(out)
}

// importablePackages returns the paths of the packages that another module can import.
func importablePackages(t *testing.T) []string {
	t.Helper()
	// Go does not see what a subprocess reads. Listing the directories makes a change invalidate the cached result.
	err := filepath.WalkDir("..", func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && isIgnoredDir(entry) {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	all := runGo(t, "list", "-find", "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")
	return slices.DeleteFunc(strings.Fields(all), func(path string) bool { return strings.Contains(path+"/", "/internal/") })
}

// exportedNames returns the sorted names that another module can use, read from the compiler's export data.
func exportedNames(t *testing.T) []string {
	t.Helper()
	paths := importablePackages(t)
	exportFiles := map[string]string{}
	for line := range strings.Lines(runGo(t, append([]string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}, paths...)...)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exportFiles[path] = file
	}
	packages := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exportFiles[path])
	})
	names := nameSet{}
	for _, path := range paths {
		pkg, err := packages.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		names.addPackage(pkg)
	}
	maps.DeleteFunc(names, func(_ string, usable bool) bool { return !usable })
	return slices.Sorted(maps.Keys(names))
}

// nameSet holds names such as exporter/api.Cluster.Name. The value is false for the name of an internal or
// unexported type: another module can use the fields and methods of such a type, but cannot name it.
type nameSet map[string]bool

func (s nameSet) addPackage(pkg *types.Package) {
	path := strings.TrimPrefix(pkg.Path(), modulePrefix)
	s[path] = true
	for _, name := range pkg.Scope().Names() {
		s.addObject(path, pkg.Scope().Lookup(name))
	}
}

func (s nameSet) addObject(parent string, object types.Object) {
	if !object.Exported() {
		return
	}
	name := parent + "." + object.Name()
	s.addReachable(name, object.Type())
	s[name] = true
}

// addReachable adds the fields and methods that can be reached from a value of the given name and type.
func (s nameSet) addReachable(name string, t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			s.addReachable(name, argument)
		}
		s.addNamed(t)
	case *types.Struct:
		s.addFields(name, t)
	case *types.Interface:
		for method := range t.Methods() {
			s.addObject(name, method)
		}
	case *types.Signature:
		for variable := range t.Params().Variables() {
			s.addReachable(name, variable.Type())
		}
		for variable := range t.Results().Variables() {
			s.addReachable(name, variable.Type())
		}
	case *types.Map:
		s.addReachable(name, t.Key())
		s.addReachable(name, t.Elem())
	case interface{ Elem() types.Type }:
		s.addReachable(name, t.Elem())
	}
}

func (s nameSet) addNamed(t *types.Named) {
	pkg := t.Obj().Pkg()
	if pkg == nil || !strings.HasPrefix(pkg.Path(), modulePrefix) {
		return
	}
	name := strings.TrimPrefix(pkg.Path(), modulePrefix) + "." + t.Obj().Name()
	// Whether a generic type is comparable depends on its arguments.
	if _, isStruct := t.Underlying().(*types.Struct); isStruct && types.Comparable(t) {
		s[name+comparableSuffix] = true
	}
	if _, visited := s[name]; visited {
		return
	}
	s[name] = false
	t = t.Origin()
	s.addReachable(name, t.Underlying())
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		s.addObject(name, method.Obj())
	}
}

// addFields includes the fields that are promoted from embedded structs.
func (s nameSet) addFields(name string, t *types.Struct) {
	for field := range t.Fields() {
		s.addObject(name, field)
		inner := field.Type()
		if pointer, ok := inner.(*types.Pointer); ok {
			inner = pointer.Elem()
		}
		if embedded, ok := inner.Underlying().(*types.Struct); ok && field.Embedded() {
			s.addFields(name, embedded)
		}
	}
}
