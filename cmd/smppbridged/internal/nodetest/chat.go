package nodetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/smppbridged/internal/node"
)

// A ChatGroup is a group of WeCom with a robot.
type ChatGroup struct {
	Mu    sync.Mutex
	Texts []string // guarded by mu
}

// Connect starts the robot, and returns an option that makes a node post to it.
func (g *ChatGroup) Connect(t *testing.T) func(*node.Options) {
	robot := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var post struct{ Text struct{ Content string } }
		g.Mu.Lock()
		defer g.Mu.Unlock()
		if json.NewDecoder(r.Body).Decode(&post) != nil || r.FormValue("key") != CallbackSecret {
			fmt.Fprint(w, `{"errcode":93000,"errmsg":"invalid webhook url"}`)
			return
		}
		g.Texts = append(g.Texts, post.Text.Content)
		fmt.Fprint(w, `{"errcode":0,"errmsg":"ok"}`)
	}))
	file := filepath.Join(t.TempDir(), "robot")
	// The tests fail if a log has this key.
	Want(t, "error of WriteFile", os.WriteFile(file, []byte(robot.URL+"/cgi-bin/webhook/send?key="+CallbackSecret), 0o600), nil)
	return func(o *node.Options) { o.Notify.URLFile, o.NotifyEvery = file, 100*time.Millisecond }
}

// Posts counts the posts about the balance that contain the text.
func (g *ChatGroup) Posts(text string) (n int) {
	g.Mu.Lock()
	defer g.Mu.Unlock()
	for _, post := range g.Texts {
		if strings.Contains(post, "余额不足") && strings.Contains(post, text) {
			n++
		}
	}
	return n
}

// Reports returns the daily posts about a day.
func (g *ChatGroup) Reports(day journal.Day) []string {
	return g.With("【日报】" + day.String())
}

// With returns the posts that contain the text.
func (g *ChatGroup) With(text string) []string {
	g.Mu.Lock()
	defer g.Mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.Texts), func(post string) bool { return !strings.Contains(post, text) })
}
