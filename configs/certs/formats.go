package certs

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"

	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
	"smppbridge/configs/shell"
)

// This file recognises the formats that a node does not read. Each error has the command that converts
// the file. The command adds a suffix to the file's name, so that it overwrites none of the operator's files.

// needsConversion returns an error if the content has a known format other than PEM.
func needsConversion(path string, content []byte) error {
	in, out := shell.Quote(path), shell.Quote(path+".pem")
	switch {
	case isJavaKeyStore(content):
		between := shell.Quote(path + ".p12")
		command := fmt.Sprintf("keytool -importkeystore -srckeystore %s -destkeystore %s -deststoretype PKCS12 && %s", in, between, splitCommand(between, path))
		return i18n.Errorf("%s is a Java keystore (JKS); convert it with `%s`, and use the new .cert.pem file for the certificates and the .key.pem file for the key. "+
			"If OpenSSL 3 reports an unsupported algorithm, add -legacy to both openssl commands", path, command)
	case isPKCS12(content):
		return i18n.Errorf("%s is a PFX (PKCS #12) file; convert it with `%s`, and use the new .cert.pem file for the certificates and the .key.pem file for the key. "+
			"If OpenSSL 3 reports an unsupported algorithm, add -legacy to both openssl commands", path, splitCommand(in, path))
	case isDERKey(content):
		command := fmt.Sprintf("openssl pkey -inform DER -in %s -out %s", in, out)
		return i18n.Errorf("%s is a private key in DER; convert it with `%s`, and use the new .pem file", path, command)
	case isEncryptedDERKey(content):
		return errEncrypted(path, fmt.Sprintf("openssl pkcs8 -inform DER -in %s -out %s", in, out))
	}
	return nil
}

// splitCommand converts the PFX file with the shell word pfx into two files beside path. The key gets
// its own, because a certificate's file is often readable by all.
func splitCommand(pfx, path string) string {
	return fmt.Sprintf("openssl pkcs12 -in %s -nokeys -out %s && openssl pkcs12 -in %[1]s -nocerts -nodes -out %[3]s",
		pfx, shell.Quote(path+".cert.pem"), shell.Quote(path+".key.pem"))
}

// needsDecryption returns an error if the content has a PEM key with a password.
func needsDecryption(path string, content []byte) error {
	isEncrypted := func(b block) bool {
		return b.Block != nil && (b.Type == "ENCRYPTED PRIVATE KEY" || strings.Contains(b.Headers["Proc-Type"], "ENCRYPTED"))
	}
	if !slices.ContainsFunc(scanBlocks(credfile.PEM(content)), isEncrypted) {
		return nil
	}
	return errEncrypted(path, fmt.Sprintf("openssl pkey -in %s -out %s", shell.Quote(path), shell.Quote(path+".pem")))
}

func errEncrypted(path, command string) error {
	return i18n.Errorf("the private key in %s is encrypted with a password; remove the password with `%s`, and set key_file to the new .pem file", path, command)
}

// isJavaKeyStore recognises the types JKS and JCEKS by their magic numbers.
func isJavaKeyStore(content []byte) bool {
	return bytes.HasPrefix(content, []byte("\xfe\xed\xfe\xed")) || bytes.HasPrefix(content, []byte("\xce\xce\xce\xce"))
}

// isPKCS12 looks for a SEQUENCE that begins with the version 3 and another SEQUENCE (RFC 7292, section 4).
// Package asn1 cannot do that, because some programs write BER.
func isPKCS12(content []byte) bool {
	const sequence, longestStart = "\x30", 10
	start := content[:min(len(content), longestStart)]
	return bytes.HasPrefix(start, []byte(sequence)) && bytes.Contains(start, []byte("\x02\x01\x03"+sequence))
}

func isDERKey(content []byte) bool {
	_, pkcs8Err := x509.ParsePKCS8PrivateKey(content)
	_, rsaErr := x509.ParsePKCS1PrivateKey(content)
	_, ecErr := x509.ParseECPrivateKey(content)
	return pkcs8Err == nil || rsaErr == nil || ecErr == nil
}

// isEncryptedDERKey recognises an EncryptedPrivateKeyInfo (RFC 5958, section 3).
func isEncryptedDERKey(content []byte) bool {
	var key struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	_, err := asn1.Unmarshal(content, &key)
	return err == nil
}
