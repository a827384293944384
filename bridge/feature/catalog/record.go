package catalog

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// spaceCatalog is the store namespace for catalogs. Each provider account has three records:
//
//	ACCOUNT             the provider.Catalog, as compressed JSON
//	ACCOUNT\x00seen     the time of the last sync with the API, as RFC 3339
//	ACCOUNT\x00carriers the carrier registrations of each signature, as compressed JSON
//
// The time has its own record because it changes at every sync. The large catalog record rarely
// changes, so nodes rarely have to decode it.
const (
	spaceCatalog   = "catalog"
	seenSuffix     = "\x00seen"
	carriersSuffix = "\x00carriers"
)

// maxDecodedBytes limits the size of a decompressed record.
const maxDecodedBytes = 64 << 20

var errCatalogSize = errors.New("too large for a record")

// encodeCatalog encodes a provider account's templates and SMS signatures (sender names) for
// the store. If the result is too large, encodeCatalog shortens the templates that the policy
// does not use. These templates lose their name, text and rejection reason.
func encodeCatalog(c *provider.Catalog, inPolicy func(code string) bool) ([]byte, error) {
	b, err := compress(c)
	if err != nil || len(b) <= store.MaxRecordValue {
		return b, err
	}
	short := *c
	short.Templates = slices.Clone(c.Templates)
	for i := range short.Templates {
		if t := &short.Templates[i]; !inPolicy(t.Code) {
			t.Name, t.Text, t.Reason = "", "", ""
		}
	}
	if b, err = compress(&short); err == nil && len(b) > store.MaxRecordValue {
		return nil, fmt.Errorf("catalog of %d templates: %w", len(c.Templates), errCatalogSize)
	}
	return b, err
}

func compress(v any) ([]byte, error) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := json.NewEncoder(z).Encode(v); err != nil {
		return nil, fmt.Errorf("encode a catalog: %w", err)
	}
	if err := z.Close(); err != nil {
		return nil, fmt.Errorf("encode a catalog: %w", err)
	}
	return b.Bytes(), nil
}

func decompress(value []byte, into any) error {
	z, err := gzip.NewReader(bytes.NewReader(value))
	if err != nil {
		return err
	}
	return json.NewDecoder(io.LimitReader(z, maxDecodedBytes)).Decode(into)
}

func decodeCatalog(value []byte) (*provider.Catalog, error) {
	c := new(provider.Catalog)
	if err := decompress(value, c); err != nil {
		return nil, fmt.Errorf("decode a catalog: %w", err)
	}
	return c, nil
}

// lastSync returns the time of a provider account's last successful sync, or zero if there was
// none.
func (a *Accounts) lastSync(account string) time.Time {
	r, ok := a.node.Store.Record(spaceCatalog, account+seenSuffix)
	if !ok {
		return time.Time{}
	}
	at, err := time.Parse(time.RFC3339, string(r.Value))
	if err != nil {
		return time.Time{}
	}
	return at
}
