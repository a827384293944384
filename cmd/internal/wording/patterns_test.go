package wording

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// patternSources lists the trees whose stored sentences are translated by details.yaml.
var patternSources = []string{"bridge", "cmd/smppbridged/internal", "smpp", "store", "cluster", "configs"}

// joinedElsewhere has the pieces that no string has as a whole.
var joinedElsewhere = []string{"is neither"}

var (
	// hole matches an argument or the end of a cell or clause, in a pattern or in a Go string.
	hole      = regexp.MustCompile(`\{\d\}|%[-+#.\d]*(?:\[\d\])?[a-zA-Z]|[\t\n]|[;:.] `)
	plainWord = regexp.MustCompile(`[\w']+`)
)

// piecesOf returns the words between the holes of a text.
func piecesOf(text string) (pieces []string) {
	for _, part := range hole.Split(text, -1) {
		if words := plainWord.FindAllString(part, -1); words != nil {
			pieces = append(pieces, strings.Join(words, " "))
		}
	}
	return pieces
}

// A reworded English sentence would silently lose its translation. So each piece of a pattern must
// be a whole piece of a string in the sources, or be joined from whole pieces of one file.
func TestPatternsMatchTheSources(t *testing.T) {
	var files []map[string]bool
	for _, file := range parseFiles(t, token.NewFileSet(), sourcesBelow(t, patternSources...)) {
		files = append(files, piecesInFile(file))
	}
	keys := map[string]string{} // by piece
	for key, pair := range readWords() {
		if !strings.HasPrefix(key, "detail.") {
			continue
		}
		for _, piece := range piecesOf(pair[0]) {
			keys[piece] = key
			isPhrase := strings.Contains(piece, " ") // A single word can be a name from elsewhere.
			isPhrase = isPhrase && !slices.Contains(joinedElsewhere, piece)
			if isPhrase && !slices.ContainsFunc(files, func(known map[string]bool) bool { return isJoined(piece, known) }) {
				t.Errorf("no source has the words %q any more; change %s in cmd/internal/wording/words as you have changed the source", piece, key)
			}
		}
	}
	checkCopies(t, files, keys)
}

// checkCopies finds a sentence that the sources had twice, and that was reworded in one place only.
func checkCopies(t *testing.T, files []map[string]bool, keys map[string]string) {
	const leastWords = 4 // Shorter pieces are similar by chance.
	for _, known := range files {
		var translated, others [][]string
		for piece := range known {
			switch words := strings.Fields(piece); {
			case len(words) < leastWords, known[strings.TrimSuffix(piece, "s")] && strings.HasSuffix(piece, "s"):
			case keys[piece] != "":
				translated = append(translated, words)
			default:
				others = append(others, words)
			}
		}
		for _, other := range others {
			for _, words := range translated {
				if text := strings.Join(other, " "); differInOneWord(words, other) && !slices.Contains(similarByChance, text) {
					t.Errorf("%q has no translation; change %s in all places, or add these words to similarByChance", text, keys[strings.Join(words, " ")])
				}
			}
		}
	}
}

// similarByChance has pieces that are no copy of the pattern that they resemble.
var similarByChance = []string{}

// differInOneWord reports whether adding, removing or replacing one word turns a into b.
func differInOneWord(a, b []string) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1
}

func piecesInFile(file *ast.File) map[string]bool {
	known := map[string]bool{}
	for n := range ast.Preorder(file) {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value) // The parser has checked it.
			for _, piece := range piecesOf(text) {
				known[piece], known[piece+"s"] = true, true // The programs add plurals.
			}
		}
	}
	return known
}

// isJoined reports whether text is a sequence of known pieces.
func isJoined(text string, known map[string]bool) bool {
	for i, c := range text {
		if c == ' ' && known[text[:i]] && isJoined(text[i+1:], known) {
			return true
		}
	}
	return known[text]
}
