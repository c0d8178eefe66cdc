package test

import (
	"slices"
	"strings"
	"testing"
)

const problemsPrefix = modulePrefix + "internal/evaluate/problems/"

// TestSubjectsAreIndependent checks that the packages below problems import none of each other, except the shared ones.
func TestSubjectsAreIndependent(t *testing.T) {
	shared := []string{problemsPrefix + "detect", problemsPrefix + "explain"}
	subjects := 0
	for pkg, imports := range importsByPackage(t) {
		if !strings.HasPrefix(pkg, problemsPrefix) {
			continue
		}
		if !slices.Contains(shared, pkg) {
			subjects++
		}
		for _, imported := range imports {
			if strings.HasPrefix(imported, problemsPrefix) && !slices.Contains(shared, imported) {
				t.Errorf("%s imports %s: move what they share to detect or explain", pkg, imported)
			}
		}
	}
	if subjects < 2 {
		t.Errorf("found %d subjects below %s", subjects, problemsPrefix)
	}
}

// importsByPackage returns what each package of the module imports, without its tests.
func importsByPackage(t *testing.T) map[string][]string {
	t.Helper()
	// This also makes a changed file invalidate the cached result.
	importablePackages(t)
	all := map[string][]string{}
	for line := range strings.Lines(runGo(t, "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")) {
		fields := strings.Fields(line)
		all[fields[0]] = fields[1:]
	}
	return all
}
