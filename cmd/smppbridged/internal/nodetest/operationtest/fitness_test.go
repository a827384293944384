package operationtest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A changingKey is an AccessKey that a test replaces while the node runs.
type changingKey struct{ atomic.Pointer[aliyun.Keys] }

func (k *changingKey) Keys() (aliyun.Keys, error) { return *k.Load(), nil }

func (k *changingKey) set(t *testing.T, id, secret string) {
	source, err := aliyun.Static(id, secret, "")
	if err != nil {
		t.Fatal(err)
	}
	keys, _ := source.Keys()
	k.Store(&keys)
}

// prepareThreeWithKeys gives each node its own key. The simulator has a second cloud account with
// the key "foreign", and a second key of the first account, "spare".
func prepareThreeWithKeys(t *testing.T) (*Three, []*changingKey) {
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Keys = append(cfg.Accounts[0].Keys, aliyunsim.Key{ID: "spare", Secret: SimSecret})
	cfg.Accounts = append(cfg.Accounts, aliyunsim.Account{
		Name: "foreign", Keys: []aliyunsim.Key{{ID: "foreign", Secret: SimSecret}}, Signs: []aliyunsim.Sign{{Name: "别家公司"}},
	})
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	f := PrepareThreeAt(t, sim, ServeSimulator(t, sim))
	var keys []*changingKey
	for _, s := range f.Nodes {
		key := new(changingKey)
		key.set(t, "sim-key", SimSecret)
		s.Opts.Credentials[configs.DefaultCredential] = key
		keys = append(keys, key)
	}
	return f, keys
}

// awaitMemberProblems waits until the problems about members contain exactly the given phrases.
func awaitMemberProblems(s *System, phrases ...string) {
	s.T.Helper()
	s.Eventually("the problems "+strings.Join(phrases, ", "), func() bool {
		list := slices.DeleteFunc(Decoded[adminapi.Problems](s, "/v1/problems").Problems, func(p adminapi.Problem) bool {
			return !strings.HasPrefix(p.Name, "SmppbridgeMember")
		})
		return slices.EqualFunc(list, phrases, func(p adminapi.Problem, phrase string) bool { return strings.Contains(p.English, phrase) })
	})
}

const unfitHandover = "handing over leadership because this node's AccessKey cannot send"

func TestAnUnfitMemberIsNamedAndDoesNotSend(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f, keys := prepareThreeWithKeys(t)
		n1, n2, n3 := f.Nodes[0], f.Nodes[1], f.Nodes[2]
		keys[2].set(t, "foreign", SimSecret)
		n2.Opts.CallbackSecret, n2.Opts.API.Listen = "another-secret-0123456789", "127.0.0.1:0"
		f.Start()
		differences := []string{"n2 differs from the other members in whether the HTTP API", "n2 has another callback secret"}
		awaitMemberProblems(n1, append(differences, "n3 belongs to a cloud account")...)

		c := n1.Bind("test", smpp.Transmitter)
		n1.Ask(http.MethodPost, "/v1/cluster/transfer", `{"node":"n3"}`)
		c.MustSubmit(Phone, "hello")
		n1.Eventually("the SMS", func() bool { return n1.SMSCount(Phone) == 1 })
		n1.Eventually("the handover of n3", func() bool { return strings.Contains(n3.Logs.String(), unfitHandover) })
		for code := range f.Sim.Counters().Calls["SendSms"] {
			Want(t, "answer to SendSms", code, "OK")
		}

		// The leader's key goes bad while it leads, and n3 gets a good one.
		leader := f.AwaitLeader()
		keys[2].set(t, "sim-key", SimSecret)
		keys[slices.Index(f.Nodes, leader)].set(t, "sim-key", "mistyped")
		awaitMemberProblems(n1, append(differences, "refuses the AccessKey of node "+leader.Opts.NodeID)...)
		n1.Eventually("another leader", func() bool { return f.AwaitLeader() != leader })
	})
}

func TestARefusalOfAllKeysMovesNothing(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f, keys := prepareThreeWithKeys(t)
		f.Start()
		leader, other := f.Leader()
		leader.Eventually("a list for each member and for the catalog", func() bool { return f.Sim.Counters().Calls["QuerySmsSignList"]["OK"] >= 4 })

		// Only the leader notices by itself. The others last heard that their keys work.
		leader.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Action: "*", Code: "InvalidAccessKeyId.Inactive"})
		keys[slices.Index(f.Nodes, leader)].set(t, "spare", SimSecret)
		awaitMemberProblems(leader, "AccessKey of node n1", "AccessKey of node n2", "AccessKey of node n3")
		for _, s := range f.Nodes {
			if strings.Contains(s.Logs.String(), unfitHandover) {
				t.Errorf("%s handed over, although no member is fit", s.Opts.NodeID)
			}
		}

		if code, body := leader.Ask(http.MethodPost, "/v1/drain", `{"grace_ms":0}`); code != http.StatusOK {
			t.Fatalf("drain = %d %s, want 200", code, body)
		}
		other.Eventually("a handover for the drain", func() bool { return f.AwaitLeader() != leader })
	})
}

func TestARefusedLeaderIsNamedAndAnotherSends(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		sim, _ := NewSimulator(t)
		// All nodes have the same address here, so the RAM policy goes by the key.
		api := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.Header.Get("Authorization"), "outside") {
				fmt.Fprint(w, `{"Code":"isp.RAM_PERMISSION_DENY","RequestId":"1"}`)
				return
			}
			sim.Handler().ServeHTTP(w, r)
		}))
		f := PrepareThreeAt(t, sim, api.Listener.Addr().String())
		n1, n2, key := f.Nodes[0], f.Nodes[1], new(changingKey)
		key.set(t, "outside", SimSecret)
		n1.Opts.Credentials[configs.DefaultCredential] = key
		f.Start()

		n2.Bind("otp", smpp.Transmitter).MustSubmit(Phone, "您的验证码是"+PrivateCode+"，5分钟内有效，请勿泄露。")
		n2.Eventually("the SMS", func() bool { return n2.SMSCount(Phone) == 1 })
		awaitMemberProblems(n2, "refuses the sends of node n1")
		n1.Eventually("n1 to accept messages as a follower", func() bool { return n1.Ready() == nil })
	})
}
