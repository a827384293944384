package releasedtest

import (
	"fmt"
	"slices"
)

// plainAmounts lose their commas in a variable of the default kind. otherNumbers never do.
var (
	plainAmounts = []string{"1,234.50", "-12,345,678.00"}
	otherNumbers = []string{"234.50", "-21.60", "1,234", "101,102", "120,130.5", "1,23.50", "1,234.500", "共1,234.50", "1，234.50"}
)

// amountTexts have a variable of the default kind, of the kind decimal, of the kind number, and none.
var amountTexts = []string{
	amountInDefaultKind + "%s。",
	"您尾号1234的账户于1月5日10:30支出%s元。",
	"您有一张%s元优惠券，快来使用吧！拒收请回复R",
	"本月水费%s元",
}

const amountInDefaultKind = "您的快递已到"

func amounts(g *traffic) {
	for _, text := range amountTexts {
		for _, value := range slices.Concat(plainAmounts, otherNumbers) {
			for _, form := range []string{whole, udh8} {
				g.add(fmt.Sprintf(text, value)).form = form
			}
		}
	}
}
