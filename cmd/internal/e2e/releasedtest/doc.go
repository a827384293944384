// Package releasedtest compares the working tree with the releases in releases.txt. Run
// "make released", which builds them first. The tests are skipped without the flag -bin.
//
//	names_test.go, go_names_test.go  no released name is gone
//	data_test.go                     the data of each release open whole
//	behaviour_test.go                an old node and a new node treat the same traffic alike
//	traffic_test.go, texts_test.go   that traffic
//	intended_test.go                 the list of intended differences
//
// The old programs are the reference, so no expected result is stored.
package releasedtest
