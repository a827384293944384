package textgen

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// A form generates random values for one kind of template variable, such as a date or an
// amount.
type form func(*rand.Rand) string

// oneOf chooses a random entry from a "|"-separated list. All entries are equally likely.
func oneOf(list string) form {
	words := strings.Split(list, "|")
	return func(r *rand.Rand) string { return words[r.IntN(len(words))] }
}

// ranked is like oneOf, but chooses the first entries far more often.
func ranked(list string) form {
	words := strings.Split(list, "|")
	ranks := newZipf(len(words))
	return func(r *rand.Rand) string { return words[ranks.draw(r)] }
}

func either(choices ...form) form {
	return func(r *rand.Rand) string { return choices[r.IntN(len(choices))](r) }
}

// compose returns a form that fills in a layout such as "_-_". Each "_" is replaced with a
// value from the next form in the arguments.
func compose(layout string, values ...form) form {
	p := pattern{fixed: strings.Split(layout, "_"), variables: values}
	return func(r *rand.Rand) string { return strings.Join(p.fill(make([]string, 0, 12), r), "") }
}

// chars generates strings of n random characters from the given alphabet.
func chars(n int, alphabet string) form {
	choices := []rune(alphabet)
	return func(r *rand.Rand) string {
		var b strings.Builder
		for range n {
			b.WriteRune(choices[r.IntN(len(choices))])
		}
		return b.String()
	}
}

func digits(n int) form { return chars(n, "0123456789") }

// between generates whole numbers from low to high, inclusive.
func between(low, high int) form {
	return func(r *rand.Rand) string { return strconv.Itoa(low + r.IntN(high-low+1)) }
}

// padded generates numbers from 1 to high with leading zeros.
func padded(width, high int) form {
	return func(r *rand.Rand) string { return fmt.Sprintf("%0*d", width, 1+r.IntN(high)) }
}

// magnitude generates whole numbers with minDigits to maxDigits digits. All lengths are equally likely.
func magnitude(minDigits, maxDigits float64) form {
	return func(r *rand.Rand) string {
		return strconv.Itoa(int(math.Pow(10, minDigits-1+r.Float64()*(maxDigits-minDigits+1))))
	}
}

// grouped adds thousands separators to whole numbers.
func grouped(number form) form {
	return func(r *rand.Rand) string {
		s := number(r)
		for i := len(s) - 3; i > 0; i -= 3 {
			s = s[:i] + "," + s[i:]
		}
		return s
	}
}

// instant generates random times in the year 2026. The layout is passed to time.Time.Format.
func instant(layout string) form {
	return func(r *rand.Rand) string {
		return time.Date(2026, 1, 1, 0, r.IntN(365*24*60), 0, 0, time.UTC).Format(layout)
	}
}
