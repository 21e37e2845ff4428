package nexusd

import "google.golang.org/protobuf/encoding/protowire"

// Publishes are encoded by hand, directly into their batch: the generated code would allocate several times for each.
// All field numbers are below 16, so each tag is one byte.

// requireJobField follows the other fields of a message that has to become a job.
const requireJobField = "\x50\x01"

const resendIDField = 12

// requestSize returns the size of a message as a PublishRequest.
func requestSize(m *Message) int {
	size := fieldSize(len(m.Topic)) + fieldSize(len(m.Payload)) + fieldSize(len(m.ContentType)) + fieldSize(len(m.CorrelationID))
	if m.Retain {
		size += 2
	}
	if m.TTL > 0 {
		size += 1 + protowire.SizeVarint(uint64(milliseconds(m.TTL)))
	}
	if len(m.Headers) > 0 {
		for name, value := range m.Headers {
			size += 1 + protowire.SizeBytes(fieldSize(len(name))+fieldSize(len(value)))
		}
	}
	return size
}

// appendRequest appends a message of that size as an element of PublishBatch.requests.
func appendRequest(out []byte, m *Message, size int) []byte {
	out = appendHead(out, 1, size)
	out = appendField(out, 1, m.Topic)
	out = appendField(out, 2, m.Payload)
	out = appendField(out, 3, m.ContentType)
	if m.Retain {
		out = append(out, 4<<3, 1)
	}
	out = appendField(out, 5, m.CorrelationID)
	if m.TTL > 0 {
		out = protowire.AppendVarint(append(out, 6<<3), uint64(milliseconds(m.TTL)))
	}
	if len(m.Headers) > 0 {
		for name, value := range m.Headers {
			out = appendHead(out, 7, fieldSize(len(name))+fieldSize(len(value)))
			out = appendField(appendField(out, 1, name), 2, value)
		}
	}
	return out
}

func fieldSize(length int) int {
	if length == 0 {
		return 0
	}
	return 1 + protowire.SizeBytes(length)
}

func appendHead(out []byte, number byte, length int) []byte {
	return protowire.AppendVarint(append(out, number<<3|byte(protowire.BytesType)), uint64(length))
}

func appendField[T string | []byte](out []byte, number byte, value T) []byte {
	if len(value) == 0 {
		return out
	}
	return append(appendHead(out, number, len(value)), value...)
}
