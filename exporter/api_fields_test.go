package exporter

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/prometheus/prometheus/model/labels"
)

// fieldTables generates the tables of the API page from Go types and the comments of their fields.
type fieldTables struct {
	t        *testing.T
	template *template.Template
	// links holds the targets of links by their text.
	links map[string]string
	// objects holds the structs that get a table, in the order in which they were found.
	objects []reflect.Type
	// comments holds the comments of fields by package path, and then by Type.Field.
	comments map[string]map[string]string
}

func newFieldTables(t *testing.T, source string) *fieldTables {
	f := &fieldTables{
		t:        t,
		template: template.Must(template.New(apiPageTemplate).Parse(source)),
		links:    map[string]string{},
		comments: map[string]map[string]string{},
	}
	for _, link := range regexp.MustCompile(`(?m)^(\[[^]]+\])(\(\S+\))$`).FindAllStringSubmatch(source, -1) {
		f.links[link[1]] = link[2]
	}
	return f
}

// notation returns how the page writes a type, and adds the objects that the type contains.
func (f *fieldTables) notation(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[time.Time]():
		return "time"
	case reflect.TypeFor[labels.Labels]():
		return "map of string"
	}
	switch t.Kind() {
	case reflect.Pointer:
		return f.notation(t.Elem())
	case reflect.Slice:
		return "list of " + f.notation(t.Elem())
	case reflect.Map:
		return "map of " + f.notation(t.Elem())
	case reflect.Struct:
		return f.addObject(t)
	case reflect.Bool:
		return "boolean"
	case reflect.Int, reflect.Int16, reflect.Int32, reflect.Int64:
		return "integer"
	case reflect.Float64:
		return "number"
	default:
		return t.Kind().String()
	}
}

// objectName returns the heading of a struct. The parts of an incident get a prefix, because a cluster also has problems
// and alerts.
func objectName(t reflect.Type) string {
	if filepath.Base(t.PkgPath()) == "incidents" {
		return "Incident" + t.Name()
	}
	return t.Name()
}

// addObject returns a link to the table of a struct.
func (f *fieldTables) addObject(t reflect.Type) string {
	text := "[" + objectName(t) + "]"
	if !slices.Contains(f.objects, t) {
		if f.links[text] != "" {
			f.t.Errorf("%s has the same name as another object or link", t)
		}
		f.links[text] = "(#" + strings.ToLower(objectName(t)) + ")"
		f.objects = append(f.objects, t)
		for _, field := range jsonFields(t) {
			f.notation(field.Type)
		}
	}
	return text + f.links[text]
}

type jsonField struct {
	reflect.StructField
	declaredIn reflect.Type
}

func (f jsonField) isSame(other jsonField) bool {
	return f.declaredIn == other.declaredIn && f.Name == other.Name
}

// jsonFields returns the encoded fields of a struct, including those of embedded structs. The tag api:"-" marks a field
// that is stored, but never set in a response.
func jsonFields(t reflect.Type) []jsonField {
	var all []jsonField
	for field := range t.Fields() {
		switch {
		case field.Anonymous:
			all = append(all, jsonFields(field.Type)...)
		case field.IsExported() && field.Tag.Get("json") != "-" && field.Tag.Get("api") != "-":
			all = append(all, jsonField{field, t})
		}
	}
	return all
}

func (f *fieldTables) page() string {
	var sections []string
	for _, object := range f.objects {
		sections = append(sections, f.section(object))
	}
	return f.execute(f.template, strings.Join(sections, "\n"))
}

func (f *fieldTables) execute(tmpl *template.Template, data any) string {
	var b strings.Builder
	if err := tmpl.Execute(&b, data); err != nil {
		f.t.Fatal(err)
	}
	return b.String()
}

func (f *fieldTables) section(object reflect.Type) string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s\n\n", objectName(object))
	if introduction := f.template.Lookup(objectName(object)); introduction != nil {
		b.WriteString(f.execute(introduction, nil) + "\n\n")
	}
	fields := jsonFields(object)
	for _, embedded := range f.embeddedObjects(object) {
		fmt.Fprintf(&b, "This object has all fields of %s, and these:\n\n", f.notation(embedded))
		fields = slices.DeleteFunc(fields, func(field jsonField) bool {
			return slices.ContainsFunc(jsonFields(embedded), field.isSame)
		})
	}
	b.WriteString("| field | type | meaning |\n|---|---|---|\n")
	for _, field := range fields {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		notation := f.notation(field.Type)
		if strings.Contains(options, "omit") {
			notation += "?"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, notation, f.meaning(field))
	}
	return b.String()
}

// embeddedObjects returns the embedded structs that have a table of their own, so that their fields are listed only once.
func (f *fieldTables) embeddedObjects(object reflect.Type) []reflect.Type {
	var all []reflect.Type
	for field := range object.Fields() {
		if !field.Anonymous {
			continue
		}
		if slices.Contains(f.objects, field.Type) {
			all = append(all, field.Type)
			continue
		}
		all = append(all, f.embeddedObjects(field.Type)...)
	}
	return all
}

// meaning turns the comment "Rack is the broker's rack." into "the broker's rack". Only the first paragraph is used.
func (f *fieldTables) meaning(field jsonField) string {
	paragraph, _, _ := strings.Cut(f.comment(field), "\n\n")
	sentence := regexp.MustCompile(`^` + field.Name + ` (?:is |holds |reports )?(.+)\.$`)
	match := sentence.FindStringSubmatch(strings.Join(strings.Fields(paragraph), " "))
	if match == nil {
		f.t.Errorf(`%s.%s has no description: write a sentence above it, such as "// %[2]s is the ...", with a period`,
			field.declaredIn, field.Name)
		return ""
	}
	return regexp.MustCompile(`\[[^]]+\]`).ReplaceAllStringFunc(match[1], func(text string) string {
		if f.links[text] == "" {
			f.t.Errorf("%s.%s: %s is neither an object nor a link in %s", field.declaredIn, field.Name, text, apiPageTemplate)
		}
		return text + f.links[text]
	})
}

func (f *fieldTables) comment(field jsonField) string {
	path := field.declaredIn.PkgPath()
	if f.comments[path] == nil {
		f.comments[path] = readFieldComments(f.t, "../"+strings.TrimPrefix(path, "github.com/evenkeel/evenkeel/"))
	}
	return f.comments[path][field.declaredIn.Name()+"."+field.Name]
}

// readFieldComments returns the comments above the struct fields of a package, by Type.Field.
func readFieldComments(t *testing.T, dir string) map[string]string {
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	comments := map[string]string{}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if spec, ok := node.(*ast.TypeSpec); ok {
				addFieldComments(comments, spec)
			}
			_, isFunction := node.(*ast.FuncDecl)
			return !isFunction
		})
	}
	return comments
}

func addFieldComments(comments map[string]string, spec *ast.TypeSpec) {
	declaration, ok := spec.Type.(*ast.StructType)
	if !ok {
		return
	}
	for _, field := range declaration.Fields.List {
		for _, name := range field.Names {
			comments[spec.Name.Name+"."+name.Name] = field.Doc.Text()
		}
	}
}
