package store

import (
	"encoding/binary"
	"strings"
)

// mixedCoding is the DataCoding of a joined message whose parts have different ones. SMPP reserves
// the value, so no part has it. Text is then a list of runs: data_coding, length, octets.
const mixedCoding = 0xA0

// A CodedText is the octets of neighbouring parts that have the same data_coding.
type CodedText struct {
	DataCoding uint8
	Octets     string
}

// joinTexts returns the DataCoding and the Text of a joined message.
func (t *txn) joinTexts(parts []Message) (dataCoding uint8, text string) {
	keepsCodings := t.meta.clusterVersion >= WholeTextVersion
	var mixed []byte
	var run strings.Builder
	endRun := func() {
		mixed = append(binary.AppendUvarint(append(mixed, dataCoding), uint64(run.Len())), run.String()...)
		run.Reset()
	}
	dataCoding = parts[0].DataCoding
	for i := range parts {
		if keepsCodings && parts[i].DataCoding != dataCoding {
			endRun()
			dataCoding = parts[i].DataCoding
		}
		run.WriteString(parts[i].Text)
	}
	if mixed == nil {
		return dataCoding, run.String()
	}
	endRun()
	return mixedCoding, string(mixed)
}

// CodedTexts splits the Text of a joined message, or of a part, where its data_coding changes.
func CodedTexts(dataCoding uint8, text string) (runs []CodedText) {
	if dataCoding != mixedCoding {
		return []CodedText{{dataCoding, text}}
	}
	for d := decode([]byte(text)); d.left() > 0 && d.err == nil; {
		runs = append(runs, CodedText{d.octet(), d.string(maxText)})
	}
	return runs
}
