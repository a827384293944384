package console

import (
	"crypto/sha256"
	"fmt"
	"net/http"
)

// addAssets serves the style sheet, the script and the icon. They need no login.
func (c *Console) addAssets() {
	c.assets = map[string]string{
		"css": c.addAsset("console.css", "text/css; charset=utf-8", joinFiles("static/console.css")),
		"js":  c.addAsset("console.js", "text/javascript; charset=utf-8", joinFiles("static/console.js", "static/preferences.js", "static/draft.js", "static/editor.js", "static/move.js")),
		"svg": c.addAsset("icon.svg", "image/svg+xml", joinFiles("static/icon.svg")),
	}
}

// addAsset serves a file and returns its URL. The URL contains a hash of the content, so
// browsers may cache the file forever. During an upgrade, a browser may request another
// version's hash. The handler then serves the local version of the file, without the caching
// header.
func (c *Console) addAsset(name, contentType string, content []byte) string {
	path := fmt.Sprintf("/assets/%.6x/%s", sha256.Sum256(content), name)
	c.mux.HandleFunc("GET /assets/{hash}/"+name, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == path {
			w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		}
		w.Header().Set("Content-Type", contentType)
		_, _ = w.Write(content) // fails only if the client has disconnected
	})
	return path
}

func joinFiles(names ...string) (joined []byte) {
	for _, name := range names {
		content, _ := embedded.ReadFile(name) // embedded files are always readable
		joined = append(joined, content...)
	}
	return joined
}
