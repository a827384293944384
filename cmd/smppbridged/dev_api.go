package main

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/accountkey"
)

// devWebAccount is the HTTP-only account in the built-in policy.
const devWebAccount = "web"

// devAPIHelp returns the lines of the dev command's output that describe the HTTP API.
func devAPIHelp(ctx context.Context, n *node) string {
	if n.apiAddr == nil {
		return ""
	}
	return fmt.Sprintf(`API       http://%[1]s   (the same accounts, and %[2]s, whose results go to --webhook URL)
key       %[3]s   (signs the webhooks and requests of %[2]s)
curl      curl -u %[2]s:secret http://%[1]s/api/sms/send -d phone=13800138000 -d content=hello
`, n.apiAddr, devWebAccount, devKey(ctx, n))
}

// devKey returns the key that signs the webhooks and requests of devWebAccount. On failure, it
// returns a message to print instead. It reuses an existing key, so the key stays the same
// after a restart and on all nodes of a cluster.
func devKey(ctx context.Context, n *node) string {
	ctx, cancel := context.WithTimeout(ctx, announceWithin)
	defer cancel()
	_ = n.cluster.Sync(ctx) // Another node may have created the key. Ignore errors: NewAccountKey below reports an unavailable cluster.
	if keys := accountkey.Valid(n.store, devWebAccount, time.Now()); len(keys) > 0 {
		return keys[0].Text()
	}
	key, err := bridge.NewAccountKey(ctx, n.bridge, devWebAccount)
	if err != nil {
		return fmt.Sprintf("none (%v); run: smppctl key new %s", err, devWebAccount)
	}
	return key.Text()
}
