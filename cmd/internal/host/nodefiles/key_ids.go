package nodefiles

import (
	"log/slog"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/configs"
)

// KeyIDHashes returns a hash of the AccessKey ID in each key file, by the name of its entry. It omits
// the files that this process cannot read. Under systemd a node reads copies of the files, so its
// result differs from the operator's until it is restarted.
func KeyIDHashes(cfg map[string]configs.Credential) map[string]string {
	hashes := map[string]string{}
	for name, c := range cfg {
		// A profile without a file is in the home directory, which differs between users.
		hasKeyFile := c.File != "" && (c.Source == "file" || c.Source == "profile")
		if !hasKeyFile {
			continue
		}
		keys, err := openCredential(c, nil, slog.New(slog.DiscardHandler))
		if err != nil {
			continue
		}
		if hash := aliyun.KeyIDHash(keys); hash != "" {
			hashes[name] = hash
		}
	}
	return hashes
}
