package aliyun

import "smppbridge/bridge/provider"

// decodeIncoming converts the elements of a callback request to incoming messages. It skips
// invalid elements.
func decodeIncoming(elements []pushedMessage) []provider.IncomingMessage {
	messages := make([]provider.IncomingMessage, 0, len(elements))
	for i := range elements {
		if elements[i].usable() {
			messages = append(messages, elements[i].incoming())
		}
	}
	return messages
}
