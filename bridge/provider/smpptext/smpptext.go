// Package smpptext encodes a message for an upstream SMSC, and divides it among submit_sm PDUs.
// Package upstream sends those PDUs, and package dispatch counts them against the route's qps.
package smpptext

import (
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// Alphabets maps the values of the route setting "alphabet" to the character sets for
// data_coding 0.
var Alphabets = map[string]smpp.Alphabet{
	"gsm":    smpp.AlphabetGSM7,
	"ascii":  smpp.AlphabetASCII,
	"latin1": smpp.AlphabetLatin1,
	"utf8":   smpp.AlphabetUTF8,
	"gbk":    smpp.AlphabetGBK,
}

// A Text is an encoded message.
type Text struct {
	Plain      string // the text before encoding, with any signature that the route adds
	DataCoding byte
	Parts      []string // the octets of each submit_sm, without a user data header
	InPayload  bool     // whether the only part is too long for short_message
}

// Interval returns the time between two parts of a message on a route with the given qps.
func Interval(qps int) time.Duration { return time.Second / time.Duration(qps) }

// Encode returns the message as a route with the given settings submits it. to.Original must be set.
func Encode(route *configs.RouteSMPP, to *provider.Recipient) (Text, error) {
	text := to.Original.Text
	if route.Signature == configs.SignatureFront && to.SignName != "" {
		text = Sign(text, to.SignName)
	}
	alphabet := Alphabets[route.Alphabet]
	coding, octets, err := encode(to.Original.DataCoding, alphabet, text)
	if err != nil {
		return Text{}, err
	}
	alone, size := smpp.SMSSize(coding, alphabet, false)
	isLong := len(octets) > alone
	if !isLong || route.Long == configs.LongPayload {
		return Text{Plain: text, DataCoding: coding, Parts: []string{octets}, InPayload: isLong}, nil
	}
	parts, err := split(coding, alphabet, octets, size)
	return Text{Plain: text, DataCoding: coding, Parts: parts}, err
}

// Sign puts an SMS signature, that is, a sender name in 【】, in front of a text that neither starts
// nor ends with one.
func Sign(text, name string) string {
	trimmed := strings.TrimSpace(text)
	if strings.HasPrefix(trimmed, "【") || strings.HasSuffix(trimmed, "】") {
		return text
	}
	return "【" + name + "】" + text
}

// encode prefers the ESME's data_coding, so that a flash SMS stays a flash SMS. The fallback is the
// route's default alphabet or UCS-2. smpp.DataCodingGBK is never used, because it is not standard SMPP.
func encode(wanted byte, zero smpp.Alphabet, text string) (coding byte, octets string, err error) {
	if wanted != smpp.DataCodingGBK {
		if octets, err = smpp.EncodeText(wanted, zero, text); err == nil {
			return wanted, octets, nil
		}
	}
	coding = smpp.ChooseDataCoding(zero, text)
	octets, err = smpp.EncodeText(coding, zero, text)
	return coding, octets, err
}

// split divides an encoded text into parts. It re-encodes the text first, which removes UCS-2
// byte order marks.
func split(coding byte, zero smpp.Alphabet, octets string, size int) ([]string, error) {
	text, err := smpp.DecodeText(coding, zero, octets)
	if err != nil {
		return nil, err
	}
	if octets, err = smpp.EncodeText(coding, zero, text); err != nil {
		return nil, err
	}
	return smpp.Split(coding, zero, octets, size)
}
