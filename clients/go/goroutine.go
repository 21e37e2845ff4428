package nexusd

import (
	"context"
	"runtime"
	"strings"
)

// goroutineID identifies the caller, so that a handler that closes its subscription does not wait for itself. Close has
// no context that could tell.
func goroutineID() string {
	var trace [64]byte
	id, _, _ := strings.Cut(strings.TrimPrefix(string(trace[:runtime.Stack(trace[:], false)]), "goroutine "), " ")
	return id
}

// inBackground continues closing after its caller has returned, within the deadline of the context if it has one.
func inBackground(ctx context.Context, config *Config, closing func(context.Context) error) {
	detached, cancel := context.WithTimeout(context.Background(), config.CloseTimeout)
	if deadline, ok := ctx.Deadline(); ok {
		cancel()
		detached, cancel = context.WithDeadline(context.Background(), deadline)
	}
	go func() {
		defer cancel()
		if err := closing(detached); err != nil {
			config.Logger.Warn("nexusd: closing has failed", "error", err)
		}
	}()
}
