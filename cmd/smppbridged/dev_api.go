package main

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/feature/accountkey"
	"smppbridge/cmd/smppbridged/internal/node"
)

// devWebAccount is the HTTP-only account in the built-in policy.
const devWebAccount = "web"

// devSecretWithin is the timeout for storing a key or a secret. It covers a leader change.
const devSecretWithin = 10 * time.Second

// devAPIHelp returns the text about the HTTP API that `smppbridged dev` prints.
func devAPIHelp(ctx context.Context, n *node.Node) string {
	if n.APIAddr == nil {
		return ""
	}
	return fmt.Sprintf(`API       http://%[1]s   (the same accounts, and %[2]s, whose results go to --webhook URL)
key       %[3]s   (signs the webhooks and requests of %[2]s)
curl      curl -u %[2]s:secret http://%[1]s/api/sms/send -d phone=13800138000 -d content=hello
          applications use this address, not the admin listener that serves the metrics
`, localAddr(n.APIAddr), devWebAccount, devKey(ctx, n))
}

// devKey returns the key that signs the webhooks and requests of devWebAccount. It creates a
// key only if none exists. So the key is the same on all nodes and after a restart. On failure,
// the result is an error text to print in place of the key.
func devKey(ctx context.Context, n *node.Node) string {
	ctx, cancel := context.WithTimeout(ctx, devSecretWithin)
	defer cancel()
	// Catch up with the leader, because another node may have created the key. The error is
	// ignored, because NewAccountKey below reports an unavailable cluster.
	_ = n.Cluster.Sync(ctx)
	if keys := accountkey.Valid(n.Store, devWebAccount, time.Now()); len(keys) > 0 {
		return keys[0].Text()
	}
	key, err := bridge.NewAccountKey(ctx, n.Bridge, devWebAccount)
	if err != nil {
		return fmt.Sprintf("none (%v); run: smppctl key new %s", err, devWebAccount)
	}
	return key.Text()
}

// The flag --cmpp of the dev command adds this account to the end of the built-in policy.
const (
	devCMPPAccount = "901234"
	devCMPPEntry   = `{system_id: "` + devCMPPAccount + `", protocol: cmpp, binds: 100, sign_name: 阿里云测试, templates: [SMS_100000003]}`
)

// devCMPPHelp gives the dev command's CMPP account its secret, unless it has one. It returns the
// text that the command prints.
func devCMPPHelp(ctx context.Context, n *node.Node) string {
	if n.CMPPAddr == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, devSecretWithin)
	defer cancel()
	_ = n.Cluster.Sync(ctx) // SetCMPPSecret below reports an unavailable cluster.
	if len(accountkey.CMPPSecrets(n.Store, devCMPPAccount, time.Now())) == 0 {
		if err := bridge.SetCMPPSecret(ctx, n.Bridge, devCMPPAccount, "secret", false); err != nil {
			return fmt.Sprintf("CMPP      %s   (no secret is set: %v)\n", localAddr(n.CMPPAddr), err)
		}
	}
	return fmt.Sprintf("CMPP      %s   (2.0 and 3.0; account %s, secret secret)\n", localAddr(n.CMPPAddr), devCMPPAccount)
}
