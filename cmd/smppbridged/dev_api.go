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

// devAPIHelp returns the text about the HTTP API that `smppbridged dev` prints.
func devAPIHelp(ctx context.Context, n *node) string {
	if n.apiAddr == nil {
		return ""
	}
	return fmt.Sprintf(`API       http://%[1]s   (the same accounts, and %[2]s, whose results go to --webhook URL)
key       %[3]s   (signs the webhooks and requests of %[2]s)
curl      curl -u %[2]s:secret http://%[1]s/api/sms/send -d phone=13800138000 -d content=hello
          applications use this address, not the admin listener that serves the metrics
`, localAddr(n.apiAddr), devWebAccount, devKey(ctx, n))
}

// devKey returns the key that signs the webhooks and requests of devWebAccount. It creates a
// key only if none exists. So the key is the same on all nodes and after a restart. On failure,
// the result is an error text to print in place of the key.
func devKey(ctx context.Context, n *node) string {
	ctx, cancel := context.WithTimeout(ctx, announceWithin)
	defer cancel()
	// Catch up with the leader, because another node may have created the key. The error is
	// ignored, because NewAccountKey below reports an unavailable cluster.
	_ = n.cluster.Sync(ctx)
	if keys := accountkey.Valid(n.store, devWebAccount, time.Now()); len(keys) > 0 {
		return keys[0].Text()
	}
	key, err := bridge.NewAccountKey(ctx, n.bridge, devWebAccount)
	if err != nil {
		return fmt.Sprintf("none (%v); run: smppctl key new %s", err, devWebAccount)
	}
	return key.Text()
}
