package httpapi

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/feature/ref"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Refs finds messages by their ref. Package bridge implements it.
type Refs interface {
	// WithRef returns the account's messages with this ref, oldest first. It leaves out a finished
	// message if its phone has a newer one. The result includes all that any node has accepted
	// before the call; otherwise WithRef returns an error.
	WithRef(ctx context.Context, account, ref string) ([]store.Number, error)
	// Read waits until this node has caught up with the leader, and returns the messages with
	// their ID. It leaves out purged messages.
	Read(ctx context.Context, numbers []store.Number) ([]Message, error)
}

// A RefIndex knows the refs of all but the newest messages. *journal.Journal implements it.
type RefIndex interface {
	// WithRef returns messages with this ref that the account submitted at "since" or later. It may
	// stop after limit messages. "unsearched" has the start and end of each period that the index
	// lacks, oldest first.
	WithRef(ctx context.Context, account, ref string, since time.Time, limit int) (found []store.Number, unsearched [][2]time.Time, err error)
}

// forgottenPhone is the Message.Phone of a number that "smppctl forget" covers.
const forgottenPhone = "****"

// byRef handles GET and DELETE requests for a ref.
func (h *handler) byRef(ctx context.Context, c Caller, r *http.Request, _ []byte) (Answer[any], error) {
	notFound := &Error{Code: smpp.StatusInvMsgID, Message: "the account has no message with this ref"}
	name := strings.TrimPrefix(r.URL.Path, PathRefs)
	if !ref.Valid(name) {
		return Answer[any]{}, notFound
	}
	numbers, err := h.Refs.WithRef(ctx, c.Account, name)
	if err != nil {
		return Answer[any]{}, err
	}
	read := func() ([]Message, error) { return h.Refs.Read(ctx, numbers) }
	found, err := read()
	if err != nil {
		return Answer[any]{}, err
	}
	// The ref may be the forgotten number, so it finds nothing. But a cancellation must work.
	cancels := r.Method == http.MethodDelete
	if !slices.ContainsFunc(found, func(m Message) bool { return m.Phone != forgottenPhone || cancels && m.WaitsFor != "" }) {
		return Answer[any]{}, notFound
	}
	id := found[len(found)-1].ID
	if cancels {
		if found, err = h.cancel(ctx, id, found, read); err != nil {
			return Answer[any]{}, err
		}
	}
	return Answer[any]{Message: "ok", Data: progress(id, found)}, nil
}
