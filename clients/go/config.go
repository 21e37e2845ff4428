package nexusd

import (
	"cmp"
	"context"
	"crypto/tls"
	"log/slog"
	"maps"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Config holds the settings of a [Client]. A zero field stands for its default.
type Config struct {
	// Address is host:port or unix:/path, or several with commas between them, the preferred one first.
	// The default is the variable NEXUSD_ADDRESS, or else localhost:5672.
	Address string
	// TLS encrypts connections.
	TLS *tls.Config
	// Token identifies the application.
	Token string
	// TokenFile names a file with the token, which may change.
	TokenFile string
	// ClientID is the name of the application, for operators.
	ClientID string
	// Timeout limits the wait for the answer to a publish and for the start of a subscription, and for a
	// reply if the context has no deadline. The default is 30 s.
	Timeout time.Duration
	// ConnectTimeout limits the wait for one connection. The default is 5 s.
	ConnectTimeout time.Duration
	// CloseTimeout limits the wait of Close for running handlers. The default is 20 s.
	CloseTimeout time.Duration
	// MaxOutboxMessages limits the messages without an answer. The default is 10,000.
	MaxOutboxMessages int
	// MaxOutboxBytes limits their size. The default is 32 MiB.
	MaxOutboxBytes int
	// FailWhenOutboxFull lets a further message fail at once. By default it waits for room.
	FailWhenOutboxFull bool
	// ResendUnconfirmed sends messages again whose connection broke before the answer. Subscribers may get them twice.
	// A job that reaches the same node again runs once; across nodes that takes [Message.WithDedupID].
	ResendUnconfirmed bool
	// ReplyTopic is the topic below which replies come. The default is "replies".
	ReplyTopic string
	// Logger gets warnings, on a goroutine of its own. The default is [slog.Default].
	Logger *slog.Logger
	// InjectTrace adds the headers for the trace in the context of a publish or a request, such as traceparent.
	InjectTrace func(ctx context.Context, headers map[string]string)
	// ExtractTrace returns the context of a handler, given the headers of its message.
	ExtractTrace func(ctx context.Context, headers map[string]string) context.Context
}

// addTrace leaves the application's map unchanged. Its headers take precedence.
func (c *Config) addTrace(ctx context.Context, m *Message) {
	if c.InjectTrace != nil {
		headers := map[string]string{}
		c.InjectTrace(ctx, headers)
		maps.Copy(headers, m.Headers)
		m.Headers = headers
	}
}

func (c Config) withDefaults() (Config, error) {
	for name, value := range map[string]time.Duration{
		"Timeout": c.Timeout, "ConnectTimeout": c.ConnectTimeout, "CloseTimeout": c.CloseTimeout,
	} {
		if err := checkDuration(name, value); err != nil {
			return c, err
		}
	}
	if c.MaxOutboxMessages < 0 || c.MaxOutboxBytes < 0 {
		return c, invalid("the limits of the outbox are %d messages and %d bytes; neither may be negative",
			c.MaxOutboxMessages, c.MaxOutboxBytes)
	}
	if c.Token != "" && c.TokenFile != "" {
		return c, invalid("both Token and TokenFile are set; set one of them")
	}
	if !utf8.ValidString(c.ClientID) || !utf8.ValidString(c.ReplyTopic) {
		return c, invalid("ClientID %q and ReplyTopic %q must be UTF-8", c.ClientID, c.ReplyTopic)
	}
	c.Timeout = cmp.Or(c.Timeout, 30*time.Second)
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, 5*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, 20*time.Second)
	c.MaxOutboxMessages = cmp.Or(c.MaxOutboxMessages, 10_000)
	c.MaxOutboxBytes = cmp.Or(c.MaxOutboxBytes, 32<<20)
	c.ReplyTopic = cmp.Or(c.ReplyTopic, "replies")
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c, nil
}

// checkDuration also catches a number without a unit, which Go takes for nanoseconds.
func checkDuration(name string, value time.Duration) error {
	if value != 0 && value < time.Millisecond {
		return invalid("%s is %s; it must be 0 or at least 1ms, such as 5*time.Second", name, value)
	}
	return nil
}

func parseAddresses(given string) ([]string, error) {
	name := "Address"
	if given == "" {
		name, given = "NEXUSD_ADDRESS", cmp.Or(strings.TrimSpace(os.Getenv("NEXUSD_ADDRESS")), "localhost:5672")
	}
	var addresses []string
	for address := range strings.SplitSeq(given, ",") {
		address = strings.TrimSpace(address)
		if !isAddress(address) {
			return nil, invalid("%s has %q; write host:port or unix:/path, with commas between several", name, address)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

func isAddress(address string) bool {
	if path, ok := strings.CutPrefix(address, "unix:"); ok {
		return path != ""
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || strings.ContainsAny(host, "/@ ") {
		return false
	}
	number, err := strconv.ParseUint(port, 10, 16)
	return err == nil && number > 0
}
