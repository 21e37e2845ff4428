package nexusd

import (
	"testing"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

func TestMapDoesNotGoBackWhileItsNewNodeCatchesUp(t *testing.T) {
	m := &RetainedMap{onChange: func(Change) {}, loaded: make(chan struct{}), values: map[string]retainedValue{}}
	for _, step := range []struct {
		kind        pb.ChangeKind
		timestampMs int64
	}{{pb.ChangeKind_CHANGE_CURRENT, 3}, {pb.ChangeKind_CHANGE_CURRENT, 1}, {pb.ChangeKind_CHANGE_SET, 2}} {
		isLoad := step.kind == pb.ChangeKind_CHANGE_CURRENT
		message := &pb.Message{Topic: "t", Payload: []byte("value"), TimestampMs: step.timestampMs}
		data, err := proto.Marshal(&pb.WatchRetainedResponse{Changes: []*pb.RetainedChange{{Kind: step.kind, Message: message}}, CaughtUp: isLoad})
		if err == nil {
			err = m.apply(data, isLoad)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := m.values["t"].version.timestampMs; got != 3 {
			t.Fatalf("after the value of %d ms, the map has that of %d ms", step.timestampMs, got)
		}
	}
}
