package access

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
)

// Cursors converts between positions in a list and pagination cursors. The zero value produces
// unencrypted cursors, so a client can read the position.
type Cursors struct{ aead cipher.AEAD }

// EncryptedCursors returns Cursors that hide the position from the client. Use them if a
// position is private, such as a phone number. The encryption key is random and is not stored.
// So the cursors are invalid on other nodes and after a restart.
func EncryptedCursors() Cursors {
	key := make([]byte, 32)
	rand.Read(key)
	block, _ := aes.NewCipher(key)                 // cannot fail, because the key size is valid
	aead, _ := cipher.NewGCMWithRandomNonce(block) // cannot fail for an AES cipher
	return Cursors{aead}
}

// Encode returns the cursor for a position. An empty position has an empty cursor.
func (c Cursors) Encode(position string) string {
	b := []byte(position)
	if c.aead != nil && position != "" {
		b = c.aead.Seal(nil, nil, b, nil)
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// Decode reverses Encode.
func (c Cursors) Decode(cursor string) (position string, err error) {
	b, err := base64.RawURLEncoding.DecodeString(cursor)
	if err == nil && c.aead != nil && cursor != "" {
		b, err = c.aead.Open(nil, nil, b, nil)
	}
	return string(b), err
}
