package billing

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// An Amount is an amount of money, in millionths of the configured currency. Sums of integers
// are exact, so all nodes compute the same bill. In JSON, an Amount is a decimal number of
// currency units, such as 0.045.
type Amount int64

const unit = 1_000_000

// AmountOf converts a price or a budget from the policy to an Amount.
func AmountOf(v float64) Amount { return Amount(math.Round(v * unit)) }

// String formats the amount without rounding, with at least two decimal places.
func (a Amount) String() string {
	sign, n := "", uint64(a)
	if a < 0 {
		sign, n = "-", -n
	}
	decimals := fmt.Sprintf("%06d", n%unit)
	return fmt.Sprintf("%s%d.%s%s", sign, n/unit, decimals[:2], strings.TrimRight(decimals[2:], "0"))
}

// MarshalJSON implements json.Marshaler.
func (a Amount) MarshalJSON() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalJSON implements json.Unmarshaler.
func (a *Amount) UnmarshalJSON(b []byte) error {
	v, err := strconv.ParseFloat(string(b), 64)
	if err != nil {
		return fmt.Errorf("amount: %w", err)
	}
	*a = AmountOf(v)
	return nil
}
