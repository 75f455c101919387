package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const checkout = "../.."

// sources returns the contents of the checkout's files that have the given suffix, keyed by relative path.
func sources(t *testing.T, suffix string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	root := os.DirFS(checkout)
	notSource := regexp.MustCompile(`^(\..+|bin|dist|holdfast-.*|node_modules|target|testdata)$`)
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && notSource.MatchString(entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, suffix):
			return nil
		}
		text, err := fs.ReadFile(root, path)
		texts[path] = string(text)
		return err
	})
	if err != nil || len(texts) == 0 {
		t.Fatalf("found %d files *%s: %v", len(texts), suffix, err)
	}
	return texts
}

// manual.Open checks that all blocks of a page are run. This test checks that some test opens every page.
func TestEveryPageIsRun(t *testing.T) {
	opened := map[string]bool{}
	opening := regexp.MustCompile(`\b(?:open|manual\.Open)\(.*["/]([\w-]+\.md)"`)
	for _, test := range sources(t, "_test.go") {
		for _, call := range opening.FindAllStringSubmatch(test, -1) {
			opened[call[1]] = true
		}
	}
	for path, page := range sources(t, ".md") {
		if path != "README.md" && filepath.Dir(path) != "docs" {
			continue
		}
		blocks, err := commandBlocks(page)
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
		if len(blocks) > 0 && !opened[filepath.Base(path)] {
			t.Errorf("%s:%d: no test runs the commands of this page", path, blocks[0].line)
		}
	}
}

func TestEveryPageIsListed(t *testing.T) {
	pages := sources(t, ".md")
	for path := range pages {
		if filepath.Dir(path) == "docs" && !strings.Contains(pages["README.md"], "]("+path+")") {
			t.Errorf("README.md has no link to %s", path)
		}
	}
}

var fenced = regexp.MustCompile("(?ms)^ *```.*?^ *```")

func TestEveryLinkResolves(t *testing.T) {
	pages := sources(t, ".md")
	check := func(from, target, anchor string) {
		if _, err := os.Stat(filepath.Join(checkout, target)); err != nil {
			t.Errorf("%s: there is no %s", from, target)
		} else if anchor != "" && !slices.Contains(anchors(pages[target]), anchor) {
			t.Errorf("%s: %s has no heading #%s", from, target, anchor)
		}
	}

	relativeLink := regexp.MustCompile(`\]\(([^):#]*)#?([^):]*)\)`)
	for path, page := range pages {
		for _, link := range relativeLink.FindAllStringSubmatch(fenced.ReplaceAllString(page, ""), -1) {
			target := path
			if link[1] != "" {
				target = filepath.Join(filepath.Dir(path), link[1])
			}
			check(path, target, link[2])
		}
	}

	// Messages, comments and alert rules also refer to pages.
	mention := regexp.MustCompile(`\b(docs/[a-z-]+\.md)#?([\w-]*)`)
	for _, suffix := range []string{".go", ".yaml"} {
		for path, text := range sources(t, suffix) {
			for _, link := range mention.FindAllStringSubmatch(text, -1) {
				check(path, link[1], link[2])
			}
		}
	}
}

// anchors returns the anchor names that GitHub generates for a page's headings.
func anchors(page string) (names []string) {
	punctuation := regexp.MustCompile(`[^\pL\pN_ -]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(fenced.ReplaceAllString(page, ""), -1) {
		names = append(names, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-"))
	}
	return names
}
