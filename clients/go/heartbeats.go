package nexusd

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

const (
	heartbeatInterval = 5 * time.Second
	maxSilentChecks   = 3
	// A heartbeat is this tag, of field 110, and the number of further intervals that the next message may take.
	heartbeatTag = "\xf0\x06"
)

var errSilentStream = errors.New("the daemon behind the proxy does not answer")

// watchedStream hides the heartbeats of a stream, and ends it when they stop behind a proxy, which answers pings itself.
type watchedStream struct {
	grpc.ClientStream
	ctx   context.Context
	abort context.CancelCauseFunc
	// The tag of its node: nil before the first response, and empty for a daemon without heartbeats.
	node         atomic.Pointer[string]
	isReceiving  atomic.Bool
	silentChecks atomic.Int32
}

func withHeartbeats(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "nexusd-heartbeats", "1")
}

func nodeOf(headers metadata.MD) string { return strings.Join(headers.Get("nexusd-node"), "") }

func (s *watchedStream) RecvMsg(response any) error {
	s.isReceiving.Store(true)
	defer s.isReceiving.Store(false)
	for {
		if err := s.ClientStream.RecvMsg(response); err != nil {
			s.abort(nil)
			if errors.Is(context.Cause(s.ctx), errSilentStream) {
				return errSilentStream
			}
			return withRefusalCode(err, s.Trailer())
		}
		if s.node.Load() == nil {
			// The headers precede each message, so this neither blocks nor fails.
			headers, _ := s.Header()
			node := nodeOf(headers)
			s.node.Store(&node)
		}
		data := *response.(*encoded)
		if len(data) != len(heartbeatTag)+1 || string(data[:len(heartbeatTag)]) != heartbeatTag {
			s.silentChecks.Store(0)
			return nil
		}
		s.silentChecks.Store(-int32(data[len(heartbeatTag)]))
	}
}

// watch keeps a silent stream if nobody or its own daemon answers on the connection, since the link may only be slow.
func (s *watchedStream) watch(conn *grpc.ClientConn) {
	for sleep(s.ctx, heartbeatInterval) {
		own := ""
		if node := s.node.Load(); node != nil {
			if own = *node; own == "" {
				return
			}
		}
		if !s.isReceiving.Load() || s.silentChecks.Add(1) <= maxSilentChecks {
			continue
		}
		var headers metadata.MD
		probe, cancel := context.WithTimeout(s.ctx, heartbeatInterval)
		err := conn.Invoke(probe, "/grpc.health.v1.Health/Check", encoded(nil), new(encoded), grpc.Header(&headers))
		cancel()
		if err == nil && nodeOf(headers) != own && s.silentChecks.Load() > maxSilentChecks {
			s.abort(errSilentStream)
		}
	}
}
