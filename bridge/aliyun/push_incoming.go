package aliyun

import "smppbridge/bridge/provider"

// decodeIncoming turns elements into messages, without those that are none.
func decodeIncoming(elements []pushedMessage) []provider.IncomingMessage {
	messages := make([]provider.IncomingMessage, 0, len(elements))
	for i := range elements {
		if elements[i].usable() {
			messages = append(messages, elements[i].incoming())
		}
	}
	return messages
}
