package manualtest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// The test adds these lines to the recipe. The node's callback has its default port only if SMPP has too.
const (
	stopJobsAtExit = "trap 'kill $(jobs -p); wait' EXIT\n"
	callbackAddr   = `$(sed -n '/^callback:/{n;s/ *listen: //p;}' node/smppbridged.yaml)`
	sendAnOrder    = "curl -f -u app:ci-secret 127.0.0.1:8775/api/sms/send -d phone=13800138000 --data-urlencode content=您的订单A17已发货。\n"
)

// awaitEvent returns a line of a script that waits until the webhook has got a text.
func awaitEvent(text string) string {
	return "for i in $(seq 900); do grep -qs '" + text + "' events && break; sleep 0.2; done; grep '" + text + "' events\n"
}

// conversation returns a script that sends a message after the setup, and wants its result and the reply.
func (s server) conversation(setup, reply string) string {
	return "cd " + s.root + "\nexport no_proxy=127.0.0.1\n" + setup +
		sendAnOrder + awaitEvent("sms.result.*delivered") + reply + awaitEvent("sms.received.*OK")
}

// testDouble returns the code blocks of the recipe in http.md.
func testDouble(t *testing.T) (setup, reply string) {
	_, section, _ := strings.Cut(readFile(t, "cmd/manual/en/http.md"), `<a id="test-double">`)
	blocks := matches(codeBlock, section)
	if len(blocks) < 2 {
		t.Fatal("http.md lacks the recipe for a test double")
	}
	return blocks[0], blocks[1]
}

// startApplication returns a folder, and the URL of a webhook that writes its latest event to the file "events" there.
func startApplication(t *testing.T) (server, string) {
	daemontest.SkipIfShort(t)
	daemontest.ClearEnvironment()
	s := server{t: t, root: t.TempDir()}
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		event, _ := io.ReadAll(r.Body) // After an error, the script misses the event.
		daemontest.WriteFile(t, s.root+"/events", string(event))
	}))
	t.Cleanup(webhook.Close)
	return s, webhook.URL
}

func TestDoubleDeliversAResultAndAReply(t *testing.T) {
	s, webhook := startApplication(t)
	simulator := daemontest.FreeAddr(t)
	local := strings.NewReplacer(
		"aliyunsim ", daemontest.Program(t, "aliyunsim")+" --listen "+simulator+" ", "127.0.0.1:18080", simulator,
		"smppbridged run", daemontest.Program(t, "smppbridged")+" run", "127.0.0.1:9776", callbackAddr,
		"127.0.0.1:2775", daemontest.FreeAddr(t), "127.0.0.1:8775", daemontest.FreeAddr(t), "http://127.0.0.1:8099", webhook,
	)
	setup, reply := testDouble(t)
	s.shell(local.Replace(s.conversation(stopJobsAtExit+setup, reply)))
}

func TestSimulatedReplyReachesTheWebhookOfDev(t *testing.T) {
	s, webhook := startApplication(t)
	node := daemontest.RunDev(t, "--api", "127.0.0.1:0", "--webhook", webhook)

	_, reply := testDouble(t)
	local := strings.NewReplacer("127.0.0.1:18080", node.Addr("simulator"), "127.0.0.1:8775", node.Addr("API"), "app:ci-secret", "web:secret")
	s.shell(local.Replace(s.conversation("", reply)))
}
