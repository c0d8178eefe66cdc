package test

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/goreleaser/fileglob"
	"sigs.k8s.io/yaml"
)

// archived returns the files and directories that goreleaser copies from the current directory into an archive.
func archived(t *testing.T) map[string]bool {
	t.Helper()
	var release struct{ Archives []struct{ Files []any } }
	if err := yaml.Unmarshal([]byte(read(t, ".goreleaser.yaml")), &release); err != nil {
		t.Fatal(err)
	}
	all := map[string]bool{}
	for _, entry := range release.Archives[0].Files {
		// The other entries are generated files.
		pattern, ok := entry.(string)
		if !ok {
			continue
		}
		files, err := fileglob.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Errorf("%s matches no file (%v)", pattern, err)
		}
		for _, file := range files {
			for ; file != "."; file = path.Dir(file) {
				all[file] = true
			}
		}
	}
	return all
}

// TestArchive follows the links of the pages in an archive.
func TestArchive(t *testing.T) {
	t.Chdir(root)
	files := archived(t)
	relativeLink := regexp.MustCompile(`\]\(([^)#:\s]+)[)#]`)
	for page := range files {
		// The pages for developers link to the source.
		if !strings.HasSuffix(page, ".md") || page == "CONTRIBUTING.md" || page == "docs/internals/design.md" {
			continue
		}
		for _, link := range relativeLink.FindAllStringSubmatch(read(t, page), -1) {
			if !files[path.Join(path.Dir(page), link[1])] {
				t.Errorf("%s links to %s, which is not in the archive", page, link[1])
			}
		}
	}
}

// TestPrerelease checks that a release candidate does not become the latest release.
func TestPrerelease(t *testing.T) {
	var config struct{ Release struct{ Prerelease string } }
	if err := yaml.Unmarshal([]byte(read(t, root+"/.goreleaser.yaml")), &config); err != nil {
		t.Fatal(err)
	}
	if config.Release.Prerelease != "auto" {
		t.Errorf("release.prerelease is %q, want auto", config.Release.Prerelease)
	}
}
