package io.nexusd.client;

/**
 * The account of a client since its start: {@code published = confirmed + failed + pending}.
 *
 * @param published messages that the outbox has accepted
 * @param confirmed publishes that a daemon has confirmed
 * @param failed publishes that failed, those with an unknown outcome included
 * @param received messages for all subscriptions, without repeated ones
 * @param repeated replayed messages that the client already had, and left out
 * @param missed messages that are known to be missed, in gaps
 * @param dropped messages that daemons dropped, that expired before this client could take them, or that closing discarded
 * @param connections connections that were opened
 */
public record ClientStatistics(
        long published,
        long confirmed,
        long failed,
        long received,
        long repeated,
        long missed,
        long dropped,
        long connections) {
    /** The publishes without a result. */
    public long pending() {
        return published - confirmed - failed;
    }
}
