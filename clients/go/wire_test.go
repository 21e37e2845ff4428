package nexusd

import (
	"bytes"
	"maps"
	"testing"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

func FuzzEncodingIsThatOfTheGeneratedCode(f *testing.F) {
	f.Add("a/b", []byte("x"), "text/plain", "name", "", true, uint32(1500))
	f.Add("", make([]byte, 20_000), "", "", "ä", false, uint32(0))
	f.Fuzz(func(t *testing.T, topic string, payload []byte, text, name, value string, retain bool, ttlMs uint32) {
		m := Message{topic, payload, text, text + "id", map[string]string{name: value}, retain, time.Duration(ttlMs) * time.Millisecond}
		if m.check() != nil {
			t.Skip()
		}
		want := &pb.PublishRequest{
			Topic: topic, Payload: payload, ContentType: text, CorrelationId: m.CorrelationID, Headers: m.Headers, Retain: retain, TtlMs: int64(ttlMs),
		}
		var got pb.PublishBatch
		if err := proto.Unmarshal(appendRequest(nil, &m, requestSize(&m)), &got); err != nil || !proto.Equal(got.Requests[0], want) {
			t.Fatalf("got %v (%v), want %v", &got, err, want)
		}
	})
}

func FuzzDecodingIsThatOfTheGeneratedCode(f *testing.F) {
	f.Add("id", "a/b", make([]byte, 300), uint64(1<<63), int64(7))
	f.Add("", "", []byte{0x0a, 0x7f}, uint64(0), int64(0))
	f.Fuzz(func(t *testing.T, id, text string, payload []byte, sequence uint64, number int64) {
		var d decoder
		// Arbitrary bytes cause no panic.
		_, _, _ = d.batch(payload)
		if !utf8.ValidString(id) || !utf8.ValidString(text) {
			t.Skip()
		}
		sent := &pb.Message{
			MessageId: id, Topic: text, Payload: payload, ContentType: text + "t", SourceNodeId: text + "s", CorrelationId: text + "c",
			Headers: map[string]string{id: text}, TimestampMs: number, DeliveryId: number + 2,
			DeliveryCount: 3, Retained: true, SourceSequence: sequence,
		}
		data, _ := proto.Marshal(&pb.MessageBatch{Messages: []*pb.Message{{MessageId: "other"}, sent}})
		messages, all, err := d.batch(data)
		if err != nil {
			t.Fatal(err)
		}
		got := messages[1]
		if got.ID != id || got.Topic != text || !bytes.Equal(got.Payload, payload) || got.ContentType != sent.ContentType ||
			got.CorrelationID != sent.CorrelationId || !maps.Equal(got.Headers, sent.Headers) || got.timestampMs != number ||
			got.Count != 3 || !got.Retain || all[1] != (numbers{sent.SourceNodeId, sequence, number + 2}) {
			t.Fatalf("got %+v with %+v, want %v", got, all[1], sent)
		}
		if _, _, err := d.batch(data[:len(data)-1]); err == nil {
			t.Fatal("a truncated batch was decoded")
		}
	})
}

func TestReceivedBytesAreCopiedOnlyFromPooledBuffers(t *testing.T) {
	for size, isShared := range map[int]bool{300: true, 30_000: false} {
		buffer := mem.Copy(make([]byte, size), mem.DefaultBufferPool())
		var got encoded
		if err := (codec{}).Unmarshal(mem.BufferSlice{buffer}, &got); err != nil || len(got) != size {
			t.Fatalf("got %d bytes (%v), want %d", len(got), err, size)
		}
		if shares := &got[0] == &buffer.ReadOnlyData()[0]; shares != isShared {
			t.Errorf("%d bytes are shared: %t, want %t", size, shares, isShared)
		}
	}
}

func TestAQueueOfSingleElementsDoesNotAllocate(t *testing.T) {
	var queue []int
	allocations := testing.AllocsPerRun(100, func() {
		queue = append(queue, 1)
		shift(&queue)
	})
	if allocations != 0 {
		t.Errorf("got %v allocations for each element, want none", allocations)
	}
}
