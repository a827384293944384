package bridgetest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"smppbridge/bridge/provider"
)

// This file has the edit "switched" of TestLawsOfContent. It replaces the templates of "visit" and
// "transfer" with ones that have the slots in reverse order, and the client's names in other slots.
// The counterparts stay. To undo the edit is a rollback, which leads the new codes to the old ones.

const lawOfSwitches = "neither a switch nor its rollback stops a message"

var contentSwitchPattern = stepPattern{"edit", "switched"}

// switchedCodes has the successors' codes by kind.
var switchedCodes = map[string]string{"visit": "SMS_30", "transfer": "SMS_36"}

func isSwitchedCode(code string) bool { return strings.HasPrefix(code, "SMS_3") && code != "SMS_3" }

func (s contentSite) isSwitched(kind string) bool {
	return s.has("switched") && switchedCodes[kind] != ""
}

// withSwitch adds a kind's successor to its codes: as the current one, or after a rollback as a former one.
func (s contentSite) withSwitch(kind string, codes ...string) []string {
	switch {
	case s.isSwitched(kind):
		return append(codes, switchedCodes[kind])
	case s.has("rolled-back") && switchedCodes[kind] != "":
		return slices.Insert(codes, 0, switchedCodes[kind])
	}
	return codes
}

// formerTemplates returns the entries of former_templates.
func (s contentSite) formerTemplates() string {
	entries := []string{formerEntries("code", s.codes("visit")), formerEntries("code", s.codes("transfer"))}
	return strings.Join(slices.DeleteFunc(entries, func(entry string) bool { return entry == "" }), ", ")
}

// approvedSlots returns the slots at Alibaba Cloud's China site, with the client's names.
func (s contentSite) approvedSlots(kind string) []slot {
	slots := s.slots(kind)
	if s.isSwitched(kind) {
		slices.Reverse(slots)
	}
	return slots
}

// successorSlots returns the slots of a successor, with its own names. Each has the client's name of the next slot.
func (s contentSite) successorSlots(kind string) []slot {
	own := s.approvedSlots(kind)
	slots := slices.Clone(own)
	for i := range slots {
		slots[i].name = own[(i+1)%len(own)].name
	}
	return slots
}

// approvedNames returns the setting approved_names.
func (s contentSite) approvedNames(kind string) string {
	names := map[string]string{}
	if s.isSwitched(kind) {
		for i, place := range s.successorSlots(kind) {
			names[s.approvedSlots(kind)[i].name] = place.name
		}
	}
	encoded, _ := json.Marshal(names) // Strings always encode.
	return string(encoded)
}

// calledSlots returns the slots of the template that a call to one of Alibaba Cloud's sites names.
func (s contentSite) calledSlots(c *provider.Call) []slot {
	if isSwitchedCode(c.Template) {
		return s.successorSlots(kindOf(c))
	}
	return s.slots(kindOf(c))
}

// judgeSwitch judges an edit that would end m. An earlier edit of its variables may have done so
// already. The caller must hold s.mu.
func (s *contentStage) judgeSwitch(m *contentSubmit, next contentSite) {
	if s.site.differsIn(next, "switched") && !m.hasOtherVariablesAt(next) {
		s.verdict[lawOfSwitches] = fmt.Sprintf("stops a message on the way to %v", next.sceneStep)
	}
}

// countSwitch counts an SMS that went out with a successor, or that has waited through a rollback.
func (s *contentStage) countSwitch(counts map[string]int, sms contentSMS) {
	switch m := s.submits[sms.phone]; {
	case isSwitchedCode(sms.template):
		counts["switched"]++
	case m.site.isSwitched(m.kind):
		counts["rolled back"]++
	}
}
