/** Keeps each segment on two nodes, and decides which node owns it. Start at {@code Replication}; docs/internals/segments.md has the protocol. */
package io.nexusd.core.jobs.replication;
