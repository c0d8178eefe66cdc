// Package test contains the acceptance tests, the test clusters, the benchmarks and the demo.
package test

import (
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// selection is a command in scripts/verify.sh that runs tests.
type selection struct {
	part string
	dir  string
	run  *regexp.Regexp
}

var (
	partBranch   = regexp.MustCompile(`(?ms)^\t(\w+)\)(.*?);;`)
	testsCommand = regexp.MustCompile(`\btests \./(\S+) '([^']+)'`)
	partList     = regexp.MustCompile(`(?m)^(\w+)="([a-z ]+)"$`)
)

// readParts returns the selections of scripts/verify.sh, and the parts that read the docs. It checks that each part
// is scheduled once.
func readParts(t *testing.T) (selections []selection, docsReaders []string) {
	script, err := os.ReadFile("../scripts/verify.sh")
	if err != nil {
		t.Fatal(err)
	}
	var defined, scheduled, releaseCheck []string
	for _, branch := range partBranch.FindAllStringSubmatch(string(script), -1) {
		defined = append(defined, branch[1])
		for _, command := range testsCommand.FindAllStringSubmatch(branch[2], -1) {
			selections = append(selections, selection{branch[1], command[1], regexp.MustCompile(command[2])})
		}
	}
	for _, list := range partList.FindAllStringSubmatch(string(script), -1) {
		switch list[1] {
		case "docs_readers":
			docsReaders = strings.Fields(list[2])
		case "release_check":
			releaseCheck = strings.Fields(list[2])
		case "fleets", "offline", "idle", "crowded", "alone", "measurements":
			scheduled = append(scheduled, strings.Fields(list[2])...)
		}
	}
	slices.Sort(defined)
	slices.Sort(scheduled)
	if !slices.Equal(defined, scheduled) {
		t.Errorf("scripts/verify.sh defines the parts\n%v\nbut schedules\n%v", defined, scheduled)
	}
	for _, part := range releaseCheck {
		if !slices.Contains(defined, part) {
			t.Errorf("release_check in scripts/verify.sh has the unknown part %s", part)
		}
	}
	return selections, docsReaders
}

// readsDocs reports whether a file has the relative path of a Markdown file.
func readsDocs(file *ast.File) bool {
	for node := range ast.Preorder(file) {
		text, ok := node.(*ast.BasicLit)
		if ok && strings.HasPrefix(text.Value, `"../`) && strings.HasSuffix(text.Value, `.md"`) {
			return true
		}
	}
	return false
}

// TestEveryTestIsRun checks that each test that make test does not run belongs to exactly one part
// of make verify, and that the part is repeated if the docs that the test reads have changed.
func TestEveryTestIsRun(t *testing.T) {
	selections, docsReaders := readParts(t)
	found := 0
	err := fs.WalkDir(os.DirFS(".."), ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", path), nil, parser.ParseComments)
		if err != nil {
			return err
		}
		if !leftOut(t, file) {
			return nil
		}
		for _, d := range file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv != nil || !strings.HasPrefix(f.Name.Name, "Test") || f.Name.Name == "TestMain" || f.Name.Name == "TestSoak" {
				continue
			}
			found++
			n := 0
			for _, s := range selections {
				if s.dir != filepath.Dir(path) || !s.run.MatchString(f.Name.Name) {
					continue
				}
				n++
				if readsDocs(file) && !slices.Contains(docsReaders, s.part) {
					t.Errorf("%s reads the docs: add %s to docs_readers in scripts/verify.sh", path, s.part)
				}
			}
			if n != 1 {
				t.Errorf("%s: %s is in %d parts of scripts/verify.sh, want 1", path, f.Name.Name, n)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if found < 50 {
		t.Errorf("found %d tests with the build tag verify, want more", found)
	}
}

// leftOut reports whether make test does not compile the file.
func leftOut(t *testing.T, file *ast.File) bool {
	t.Helper()
	for _, group := range file.Comments {
		for _, c := range group.List {
			if c.Pos() > file.Package || !constraint.IsGoBuild(c.Text) {
				continue
			}
			expr, err := constraint.Parse(c.Text)
			if err != nil {
				t.Fatal(err)
			}
			return !expr.Eval(func(tag string) bool { return tag != "verify" && tag != "windows" && tag != "darwin" })
		}
	}
	return false
}
