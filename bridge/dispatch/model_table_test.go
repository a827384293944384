package dispatch

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	sceneFile = "testdata/outages.txt"
	sceneRow  = "%-8s %-10s %-10s %-8s %-8s %-8s %5d %5d %5d  %s\n"
)

// A scene is one row of sceneFile, which explains the columns.
type scene struct {
	traffic, class, main, extent, queries, spare string

	budget counts
	quick  bool
}

func (s *scene) values() []string {
	return []string{s.traffic, s.class, s.main, s.extent, s.queries, s.spare}
}

// name has no slash, because that would divide the pattern of "go test -run".
func (s *scene) name() string { return strings.ReplaceAll(strings.Join(s.values(), ","), "/", "per") }

// sceneDimensions returns the possible values of each column, in the order of scene.values.
func sceneDimensions() [][]string {
	return [][]string{
		slices.Sorted(maps.Keys(schedules)),
		slices.Sorted(maps.Keys(revokedTemplates)),
		slices.Sorted(maps.Keys(mainResponses)),
		{"all", "10%", "30%", "carrier"},
		{"up", "down"},
		slices.Sorted(maps.Keys(spareResponses)),
	}
}

type sceneTable struct {
	header string // the comment lines
	scenes []*scene
}

func readSceneTable(t *testing.T) (table sceneTable) {
	t.Helper()
	text, err := os.ReadFile(sceneFile)
	if err != nil {
		t.Fatal(err)
	}
	dimensions := sceneDimensions()
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			table.header += line
			continue
		}
		var s scene
		var run string
		_, err := fmt.Sscan(line, &s.traffic, &s.class, &s.main, &s.extent, &s.queries, &s.spare, &s.budget.lost, &s.budget.late, &s.budget.spare, &run)
		if err != nil {
			t.Fatalf("%s: %q: %v", sceneFile, line, err)
		}
		for i, value := range s.values() {
			if !slices.Contains(dimensions[i], value) {
				t.Fatalf("%s: %q: got %q, want one of %q", sceneFile, line, value, dimensions[i])
			}
		}
		s.quick = run == "quick"
		table.scenes = append(table.scenes, &s)
	}
	return table
}

func (table sceneTable) write(t *testing.T) {
	t.Helper()
	text := bytes.NewBufferString(table.header)
	for _, s := range table.scenes {
		run := "long"
		if s.quick {
			run = "quick"
		}
		fmt.Fprintf(text, sceneRow, s.traffic, s.class, s.main, s.extent, s.queries, s.spare, s.budget.lost, s.budget.late, s.budget.spare, run)
	}
	if err := os.WriteFile(sceneFile, text.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestModelCoversEveryPairOfValues(t *testing.T) {
	const mainColumn = 2
	scenes, dimensions := readSceneTable(t).scenes, sceneDimensions()
	for i := range dimensions {
		for j := range i {
			covered := make(map[[2]string]bool)
			for _, s := range scenes {
				// Beside a healthy main route, the other values hardly meet.
				if s.main != "healthy" || i == mainColumn || j == mainColumn {
					covered[[2]string{s.values()[j], s.values()[i]}] = true
				}
			}
			for _, a := range dimensions[j] {
				for _, b := range dimensions[i] {
					if !covered[[2]string{a, b}] {
						t.Errorf("no scene has %q in column %d and %q in column %d", a, j+1, b, i+1)
					}
				}
			}
		}
	}
}
