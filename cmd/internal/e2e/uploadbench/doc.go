// Package uploadbench measures a real node while an admin uploads a month of texts. "make bench" runs it.
package uploadbench
