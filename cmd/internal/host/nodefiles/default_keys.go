package nodefiles

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/configs"
)

// keysWithin is the timeout for fetching a temporary AccessKey.
const keysWithin = 15 * time.Second

// UseDefaultKeys calls the function "use" with a node's Alibaba Cloud keys. The keys come from
// credentials.default in the node's configuration file. Temporary keys are renewed until "use"
// returns. UseDefaultKeys is meant for command-line tools that run outside the systemd service.
func UseDefaultKeys(ctx context.Context, path string, use func(aliyun.Credentials) error) error {
	chain, err := openDefault(path)
	if err != nil {
		return err
	}
	keys := chain[configs.DefaultCredential]
	if keys == nil {
		return fmt.Errorf("%s has no credentials.default for Alibaba Cloud", path)
	}
	var fetching sync.WaitGroup
	defer fetching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	deadline := time.Now()
	for _, c := range chain {
		if role, ok := c.(*aliyun.Temporary); ok {
			deadline = time.Now().Add(keysWithin)
			fetching.Go(func() { _ = role.Run(ctx) }) // keys.Keys below reports a failed fetch
		}
	}
	for {
		if _, err := keys.Keys(); err == nil {
			return use(keys)
		} else if ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("credentials.default: %w", err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// openDefault opens only credentials.default and the entries that it is based on.
func openDefault(path string) (map[string]aliyun.Credentials, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	cfg, err := configs.ParseNode(path, b)
	if err != nil {
		return nil, err
	}
	cfg.ResolveFiles(filepath.Dir(path))
	entries := map[string]configs.Credential{}
	for name := configs.DefaultCredential; cfg.Credentials[name].Source != ""; name = entries[name].Base {
		c := cfg.Credentials[name]
		if configs.IsUnresolved(c.File) {
			// The path contains $CREDENTIALS_DIRECTORY, which only systemd sets. That directory
			// holds a copy of the key file. Read the original, which is next to the configuration
			// file.
			c.File = filepath.Join(filepath.Dir(path), filepath.Base(c.File))
		}
		entries[name] = c
	}
	return Credentials(entries, slog.New(slog.DiscardHandler))
}
