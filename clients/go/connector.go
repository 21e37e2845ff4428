package nexusd

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
)

const (
	firstBackoff  = 100 * time.Millisecond
	maxBackoff    = 5 * time.Second
	outagePerWait = 8

	// A shorter outage is the ordinary effect of a rollout, and causes no warning.
	quietOutage = 2 * time.Second

	// The least time between two attempts of a call that the daemon may accept later.
	retryInterval = 500 * time.Millisecond
)

// connector has the connection of a client. While somebody needs one, it dials the addresses in turn.
type connector struct {
	// life is the parent of all calls, so that they end with the client and release their links.
	life      context.Context
	config    *Config
	addresses []string
	tokens    tokenSource
	counters  counters
	watching  sync.Once
	// How often the hosts of a name were tried. Only the dialing goroutine uses it.
	turn int

	mu          sync.Mutex
	dialed      broadcast
	current     *link
	isDialing   bool
	next        int
	failures    int
	outageStart time.Time
	lastFailure string
	wasServed   bool
	hasWarned   bool
}

// explain returns why calls make no progress.
func (c *connector) explain() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil && c.failures > 0 {
		return c.lastFailure
	}
	return fmt.Sprintf("the daemon at %s does not answer", c.addresses[c.next])
}

func (c *connector) isConnected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current != nil
}

// acquire waits for the connection, which the caller has to release. It returns nil when that is no longer needed.
func (c *connector) acquire(ctx context.Context, isNeeded func() bool) *link {
	for ctx.Err() == nil && isNeeded() {
		c.mu.Lock()
		if c.current == nil && !c.isDialing {
			c.isDialing = true
			go c.dial(c.addresses[c.next], c.backoff())
		}
		c.dialed.await(ctx, &c.mu, func() bool { return !c.isDialing })
		if current := c.current; current != nil {
			current.acquire()
			c.mu.Unlock()
			return current
		}
		c.mu.Unlock()
	}
	return nil
}

// confirm notes that a daemon serves calls. Only this ends the backoff: a stopping one accepts connections too.
func (c *connector) confirm(l *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l == c.current {
		c.failures, c.wasServed = 0, true
		if c.hasWarned {
			c.hasWarned = false
			c.config.Logger.Info("nexusd: connected to the daemon", "address", l.address)
		}
	}
}

// retire replaces a connection for new calls. Open ones are not disturbed.
func (c *connector) retire(l *link, reason ending) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l == c.current {
		c.current = nil
		c.noteFailure(l.address, reason)
		l.release()
	}
}

// close is called after life has ended.
func (c *connector) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != nil {
		c.current.release()
		c.current = nil
	}
}

func (c *connector) dial(address string, backoff time.Duration) {
	sleep(c.life, backoff)
	l, err := c.dialAny(address)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err != nil:
		c.noteFailure(address, endingOf(err))
	case c.life.Err() != nil:
		l.release()
	default:
		c.current = l
		c.counters.connections.Add(1)
		if c.tokens.canChange() {
			go l.followToken(c.life, c.config.Logger)
		}
	}
	c.isDialing = false
	c.dialed.wakeAll()
}

// dialAny tries the hosts of a name in turn, and begins after the one that it has tried last. gRPC would stay with the
// first one that accepts a connection, which a frozen or draining daemon does too.
func (c *connector) dialAny(address string) (l *link, err error) {
	hosts, err := resolve(c.life, address, c.config.ConnectTimeout)
	for range hosts {
		host := hosts[c.turn%len(hosts)]
		if len(hosts) > 1 {
			c.turn++
		}
		if l, err = dial(c.life, address, host, c.config.TLS, c.tokens, c.config.ConnectTimeout); err == nil {
			break
		}
	}
	return l, err
}

// resolve returns the IP addresses of a name with its port, and any other address as it is.
func resolve(life context.Context, address string, limit time.Duration) ([]string, error) {
	name, port, err := net.SplitHostPort(address)
	if err != nil || name == "" || strings.HasPrefix(address, "unix:") {
		return []string{address}, nil
	}
	ctx, cancel := context.WithTimeout(life, limit)
	defer cancel()
	hosts, err := lookupHost(ctx, name)
	for i, host := range hosts {
		hosts[i] = net.JoinHostPort(host, port)
	}
	return hosts, err
}

// lookupHost is a variable for tests, which cannot add a name to the system.
var lookupHost = func(ctx context.Context, name string) ([]string, error) {
	return net.DefaultResolver.LookupHost(ctx, name)
}

// backoff waits only between rounds, and briefly in a short outage: a balancer may have led to a stopping daemon.
func (c *connector) backoff() time.Duration {
	rounds := c.failures / len(c.addresses)
	if rounds == 0 || c.failures%len(c.addresses) != 0 {
		return 0
	}
	byOutage := max(firstBackoff, time.Since(c.outageStart)/outagePerWait)
	return rand.N(min(maxBackoff, byOutage, firstBackoff<<min(rounds-1, 10)))
}

func (c *connector) noteFailure(address string, reason ending) {
	if reason.code == codes.DeadlineExceeded {
		reason.text = "the daemon does not answer"
	}
	c.lastFailure = fmt.Sprintf("no connection to %s: %s", address, reason.text)
	c.next = (c.next + 1) % len(c.addresses)
	if c.failures++; c.failures == 1 {
		c.outageStart = time.Now()
	}
	if (!c.wasServed || time.Since(c.outageStart) >= quietOutage) && !c.hasWarned && c.life.Err() == nil {
		c.hasWarned = true
		c.config.Logger.Warn("nexusd: no connection to the daemon, trying again", "address", address, "reason", reason.text)
	}
}
