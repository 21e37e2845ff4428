package io.nexusd.core.session.registry;

import io.nexusd.core.flow.ProducerThrottle.OtherReceivers;

/**
 * The two subscribers that have last received messages from other nodes. They show whether a slow subscriber delays others when it delays a
 * link, since a link carries the messages for all of them. Lives on the event loop of the sessions.
 */
final class LinkReceivers {
    /** A subscriber without messages for this time does not count. */
    private static final long REMEMBERED_NS = 10_000_000_000L;

    private Session latest;
    private long latestNs;
    private Session earlier;
    private long earlierNs;

    /** Records that a subscriber receives a message from another node. */
    void note(Session session, long nowNs) {
        if (session != latest) {
            earlier = latest;
            earlierNs = latestNs;
            latest = session;
        }
        latestNs = nowNs;
    }

    /** The other subscribers that a slow one delays. */
    OtherReceivers besides(Session slow, long nowNs) {
        Session other = slow == latest ? earlier : latest;
        long otherNs = slow == latest ? earlierNs : latestNs;
        return other == null || nowNs - otherNs > REMEMBERED_NS ? OtherReceivers.NONE : other.mailbox()::isQueueEmpty;
    }
}
