package lookup

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/configs/textfile"
	"smppbridge/smpp"
	"smppbridge/store"
)

// cutMsgID returns the Msg_Id in an id such as "cmpp:128".
func cutMsgID(id string) (text string, ok bool) {
	text, ok = strings.CutPrefix(strings.ToLower(strings.TrimSpace(textfile.Fold(id))), "cmpp:")
	return strings.TrimSpace(text), ok
}

// journalID converts the id of a search if it names a Msg_Id. An unknown Msg_Id stays as it is, and
// finds nothing.
func (m Messages) journalID(ctx context.Context, id string) string {
	if text, ok := cutMsgID(id); ok {
		if converted, err := m.fromMsgID(ctx, text); err == nil {
			return converted
		}
	}
	return id
}

// fromMsgID converts a Msg_Id of CMPP to a message_id. For a later position of a group it returns
// the reference of that number's message. Only the store knows the positions, so a purged group
// gives its message_id.
func (m Messages) fromMsgID(ctx context.Context, text string) (string, error) {
	id, err := cmpp.ParseMsgID(text)
	if err != nil {
		return "", adminapi.WithCause(http.StatusBadRequest, "bad_id", err)
	}
	head := id.Number()
	if id.Position() == 0 || m.Journal == nil {
		return head.String(), nil
	}
	members, err := m.Store.Group(head)
	if err != nil {
		return "", err
	}
	if len(members) == 0 {
		if _, _, err := m.Store.Lookup(head); err != nil {
			return head.String(), nil
		}
		members = []store.Number{head} // Only one number was accepted.
	}
	for _, n := range members {
		message, _, _ := m.Store.Lookup(n) // A message that was just purged has no position.
		if !journal.ScopeOf(ctx).Has(message.Account) {
			return head.String(), nil // The positions of another account's group stay unknown.
		}
		if v, _ := smpp.TLVs(message.Echo).Get(smpp.TagUserMessageReference); v == string([]byte{0, byte(id.Position())}) {
			return (&journal.Record{MessageID: head.String(), Number: n}).Ref(), nil
		}
	}
	return "", fmt.Errorf("the group %s has no accepted number at position %d: %w", head, id.Position(), store.ErrNotFound)
}
