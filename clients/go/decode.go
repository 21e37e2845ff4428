package nexusd

import (
	"errors"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// Messages are decoded by hand, with a few allocations for each batch instead of seven for each message.

var errMalformed = errors.New("the daemon has sent a malformed message")

// fields reads the fields of an encoded message one after the other. It moves offsets, since the collector makes it
// expensive to store slices.
type fields struct {
	data []byte
	// The current field, with its value by its type. The other value is zero or empty.
	number      protowire.Number
	start, end  int
	integer     uint64
	isMalformed bool
}

// bytes returns the content of the current field. An append to it does not reach the next field.
func (f *fields) bytes() []byte { return f.data[f.start:f.end:f.end] }

func (f *fields) next() bool {
	rest := f.data[f.end:]
	if len(rest) == 0 {
		return false
	}
	tag, tagSize := uint64(rest[0]), 1
	if tag >= 0x80 {
		if tag, tagSize = protowire.ConsumeVarint(rest); tagSize < 0 {
			f.isMalformed = true
			return false
		}
	}
	value := rest[tagSize:]
	var size, length int
	f.number, f.integer = protowire.Number(tag>>3), 0
	switch kind := protowire.Type(tag & 7); {
	case kind == protowire.BytesType && len(value) > 0 && value[0] < 0x80 && int(value[0]) < len(value):
		length = int(value[0])
		size = 1 + length
	case kind == protowire.BytesType:
		var content []byte
		content, size = protowire.ConsumeBytes(value)
		length = len(content)
	case kind == protowire.VarintType:
		f.integer, size = protowire.ConsumeVarint(value)
	case kind == protowire.Fixed64Type:
		f.integer, size = protowire.ConsumeFixed64(value)
	default:
		size = protowire.ConsumeFieldValue(f.number, kind, value)
	}
	if size < 0 {
		f.isMalformed = true
		return false
	}
	f.end += tagSize + size
	f.start = f.end - length
	return true
}

// numbers are the fields of a received message that only the client needs.
type numbers struct {
	source         string
	sourceSequence uint64
	deliveryID     int64
}

// decoder decodes the messages of one subscription.
type decoder struct {
	// The texts of the last message, which the next one probably has too.
	topic, contentType, source string
	ids                        strings.Builder
	// Used again for each batch.
	numbers []numbers
}

const idBlockBytes = 8192

// batch decodes a MessageBatch. The numbers are valid until the next call.
func (d *decoder) batch(data []byte) ([]Delivery, []numbers, error) {
	count := 0
	f := fields{data: data}
	for f.next() {
		if f.number == 1 {
			count++
		}
	}
	if f.isMalformed {
		return nil, nil, errMalformed
	}
	deliveries := d.begin(count)
	for i, f := 0, (&fields{data: data}); f.next(); {
		if f.number == 1 {
			if !d.message(f.bytes(), &deliveries[i], &d.numbers[i]) {
				return nil, nil, errMalformed
			}
			i++
		}
	}
	return deliveries, d.numbers, nil
}

// single decodes a Message as a batch of one.
func (d *decoder) single(body []byte) ([]Delivery, []numbers, error) {
	deliveries := d.begin(1)
	if !d.message(body, &deliveries[0], &d.numbers[0]) {
		return nil, nil, errMalformed
	}
	return deliveries, d.numbers, nil
}

func (d *decoder) begin(count int) []Delivery {
	d.numbers = append(d.numbers[:0], make([]numbers, count)...)
	return make([]Delivery, count)
}

func (d *decoder) message(body []byte, into *Delivery, n *numbers) bool {
	f := fields{data: body}
	for f.next() {
		switch f.number {
		case 1:
			into.ID = d.id(f.bytes())
		case 2:
			into.Topic = reuse(&d.topic, f.bytes())
		case 3:
			into.Payload = f.bytes()
		case 4:
			into.ContentType = reuse(&d.contentType, f.bytes())
		case 5:
			into.timestampMs = int64(f.integer)
		case 6:
			n.source = reuse(&d.source, f.bytes())
		case 7:
			into.CorrelationID = string(f.bytes())
		case 9:
			if !addHeader(&into.Message, f.bytes()) {
				return false
			}
		case 10:
			n.deliveryID = int64(f.integer)
		case 11:
			into.Count = int(int32(f.integer))
		case 12:
			into.Retain = f.integer != 0
		case 13:
			into.TTL = time.Duration(f.integer) * time.Millisecond
		case 14:
			n.sourceSequence = f.integer
		}
	}
	return !f.isMalformed
}

// id copies into blocks of their own, so that remembered ids do not keep payloads.
func (d *decoder) id(id []byte) string {
	if d.ids.Cap()-d.ids.Len() < len(id) {
		d.ids.Reset()
		d.ids.Grow(idBlockBytes)
	}
	d.ids.Write(id)
	return d.ids.String()[d.ids.Len()-len(id):]
}

func reuse(last *string, text []byte) string {
	if *last != string(text) {
		*last = string(text)
	}
	return *last
}

func addHeader(m *Message, entry []byte) bool {
	var name, value string
	f := fields{data: entry}
	for f.next() {
		switch f.number {
		case 1:
			name = string(f.bytes())
		case 2:
			value = string(f.bytes())
		}
	}
	if m.Headers == nil {
		m.Headers = map[string]string{}
	}
	m.Headers[name] = value
	return !f.isMalformed
}
