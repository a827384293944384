// Package symbol recognises the symbols that the policy's key "shorten" takes out of a value.
//
// Alibaba Cloud refuses "uncommon characters" with isv.UNSUPPORTED_CONTENT. It publishes only
// examples: 「」 ² • ① → ™ and U+FFFD. So each example stands for its class here. The classes are too
// uncertain to refuse a message.
package symbol

import "unicode"

// Uncommon reports whether c is of such a class. Signs of arithmetic, currencies and degrees are
// not, because a value would change its meaning without them.
func Uncommon(c rune) bool {
	switch {
	case c <= unicode.MaxASCII, 0x4E00 <= c && c <= 0x9FFF: // the common case
		return false
	case c == '°', c == '℃', c == '℉':
		return false
	}
	// So has pictures, shapes and marks such as ™. No has raised and enclosed numbers. Co is for private use.
	return unicode.In(c, unicode.So, unicode.No, unicode.Co, ornaments)
}

// ornaments has the classes that share a Unicode category with common characters.
var ornaments = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: '•', Hi: '‣', Stride: 1},
	{Lo: 0x2190, Hi: 0x21FF, Stride: 1}, // arrows
	{Lo: 0x25A0, Hi: 0x25FF, Stride: 1}, // shapes that serve as bullets
	{Lo: 0x27F0, Hi: 0x27FF, Stride: 1}, // long arrows
	{Lo: 0x2900, Hi: 0x297F, Stride: 1}, // more arrows
	{Lo: '「', Hi: '』', Stride: 1},
	{Lo: '｢', Hi: '｣', Stride: 1},
	{Lo: '￩', Hi: '￬', Stride: 1}, // half-width arrows
}}
