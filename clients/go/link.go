package nexusd

import (
	"bytes"
	"context"
	"crypto/tls"
	"math"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
)

const (
	service = "/nexusd.sidecar.SidecarService/"

	// A fixed window limits what a subscription holds while its handler stalls.
	streamWindowBytes     = 4 << 20
	connectionWindowBytes = 16 << 20
	socketBufferBytes     = 256 << 10
)

// link is one connection. It is closed when its last user has released it: a draining daemon still serves open calls.
type link struct {
	address string
	conn    *grpc.ClientConn
	tokens  tokenSource
	streams streamTokens
	users   atomic.Int32
}

// dial returns a connection on which a daemon has answered. The host is one of those that the address stands for.
func dial(life context.Context, address, host string, encryption *tls.Config, tokens tokenSource, limit time.Duration) (*link, error) {
	security := insecure.NewCredentials()
	if encryption != nil {
		security = credentials.NewTLS(encryption)
	}
	target, route := address, grpc.DialOption(grpc.EmptyDialOption{})
	if !strings.HasPrefix(address, "unix:") {
		target = "passthrough:///" + strings.ReplaceAll(address, "%", "%25")
		// The target keeps the name, which the certificate must have.
		route = grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", host)
		})
	}
	conn, err := grpc.NewClient(target,
		grpc.WithTransportCredentials(security),
		grpc.WithNoProxy(),
		route,
		grpc.WithDisableRetry(),
		grpc.WithIdleTimeout(0),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 10 * time.Second}),
		grpc.WithInitialWindowSize(streamWindowBytes),
		grpc.WithInitialConnWindowSize(connectionWindowBytes),
		grpc.WithReadBufferSize(socketBufferBytes),
		grpc.WithWriteBufferSize(socketBufferBytes),
		// The daemon limits the size of messages.
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32), grpc.ForceCodecV2(codec{})))
	if err != nil {
		return nil, err
	}
	l := &link{address: address, conn: conn, tokens: tokens}
	l.users.Store(1)
	ctx, cancel := context.WithTimeout(life, limit)
	defer cancel()
	// Only a call learns why there is no connection.
	if err := l.call(ctx, "/grpc.health.v1.Health/Check", encoded(nil)); endingOf(err).isPassing() {
		l.release()
		return nil, err
	}
	return l, nil
}

func (l *link) acquire() *link {
	l.users.Add(1)
	return l
}

func (l *link) release() {
	if l.users.Add(-1) == 0 {
		// It waits for seconds if a frozen daemon does not read.
		go l.conn.Close()
	}
}

func (l *link) call(ctx context.Context, path string, request any) error {
	_, err := l.ask(ctx, path, request)
	return err
}

func (l *link) ask(ctx context.Context, path string, request any) (response encoded, err error) {
	if ctx, _, err = l.tokens.authorize(ctx); err == nil {
		var trailers metadata.MD
		err = l.conn.Invoke(ctx, path, request, &response, grpc.Trailer(&trailers))
		err = withRefusalCode(err, trailers)
	}
	return response, err
}

// open begins a streaming call, and returns it with its token.
func (l *link) open(ctx context.Context, method string) (grpc.ClientStream, string, error) {
	ctx, abort := context.WithCancelCause(withHeartbeats(ctx))
	stream, token, err := l.openPath(ctx, service+method)
	if err != nil {
		abort(nil)
		return nil, "", err
	}
	watched := &watchedStream{ClientStream: stream, ctx: ctx, abort: abort}
	go watched.watch(l.conn)
	return watched, token, nil
}

func (l *link) openPath(ctx context.Context, path string) (grpc.ClientStream, string, error) {
	ctx, token, err := l.tokens.authorize(ctx)
	if err != nil {
		return nil, "", err
	}
	if l.tokens.canChange() && strings.HasPrefix(path, service) {
		ctx = l.streams.add(ctx, token)
	}
	stream, err := l.conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, path)
	return stream, token, err
}

// encoded is a message of the protocol in its wire format.
type encoded []byte

// codec sends encoded or generated messages, and receives encoded ones.
type codec struct{}

func (codec) Name() string { return "proto" }

func (codec) Marshal(value any) (mem.BufferSlice, error) {
	if ready, ok := value.(encoded); ok {
		return mem.BufferSlice{mem.SliceBuffer(ready)}, nil
	}
	data, err := proto.Marshal(value.(proto.Message))
	return mem.BufferSlice{mem.SliceBuffer(data)}, err
}

func (codec) Unmarshal(data mem.BufferSlice, value any) error {
	if len(data) == 1 {
		// gRPC has not taken such a buffer from its pool, and never uses it again.
		if own, ok := data[0].(mem.SliceBuffer); ok {
			*value.(*encoded) = encoded(own)
			return nil
		}
	}
	// Unlike Materialize, Join does not clear the memory before it copies.
	parts := make([][]byte, len(data))
	for i, part := range data {
		parts[i] = part.ReadOnlyData()
	}
	*value.(*encoded) = bytes.Join(parts, nil)
	return nil
}
