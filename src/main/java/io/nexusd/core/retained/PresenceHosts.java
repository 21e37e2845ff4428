package io.nexusd.core.retained;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.RemovalReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whose present values this node keeps. The host of a value is the node to which its client is connected. Each node drops the values
 * of a removed host by itself and leaves no tombstone, so a node that was cut off cannot remove values elsewhere. Does no I/O. Not
 * thread-safe.
 */
final class PresenceHosts {
    /** The time in which the clients of a drained host announce their values on another node. */
    static final long GRACE_NS = 10_000_000_000L;

    /** The lifetime with which a value of a running host reaches a node that may not know that host. */
    static final long LEASE_MS = 30_000;

    /** The successor of a restarted host is running already, and its clients are connecting. */
    private static final long RESTART_GRACE_NS = 3_000_000_000L;

    private static final int MAX_GONE = 8192;

    private final Set<String> members = new HashSet<>();

    /** When the values of a host end that drains, has left, or is not known as a member yet. */
    private final Map<String, Long> deadlinesNs = new HashMap<>();

    private final Set<String> gone = BoundedMap.newSet(MAX_GONE);

    PresenceHosts(String self) {
        members.add(self);
    }

    /** Returns whether the values of this host were refused until now. */
    boolean onUp(String host) {
        members.add(host);
        deadlinesNs.remove(host);
        return gone.remove(host);
    }

    void onDown(String host, RemovalReason reason, long nowNs) {
        members.remove(host);
        long graceNs =
                switch (reason) {
                    case LEFT -> GRACE_NS;
                    case REPLACED -> RESTART_GRACE_NS;
                    case DEAD, DISMISSED -> 0;
                };
        endBy(host, nowNs + graceNs);
    }

    /** A host that retires stays a member, but has no clients any more. */
    void onDraining(String host, long nowNs) {
        endBy(host, nowNs + GRACE_NS);
    }

    boolean isGone(String host) {
        return gone.contains(host);
    }

    /**
     * Returns whether a value may be stored. The host of a value may be about to become a member, or may have drained just before this node
     * started. The lifetime of such a value is the rest of its grace period, so nodes that join in turn cannot keep the value alive.
     */
    boolean admits(Envelope value, long nowNs) {
        String host = value.source();
        if (gone.contains(host)) {
            return false;
        }
        if (!members.contains(host)) {
            long leftNs = value.expiresNs() == Envelope.NEVER ? GRACE_NS : value.expiresNs() - nowNs;
            deadlinesNs.putIfAbsent(host, nowNs + Math.min(GRACE_NS, leftNs));
        }
        return true;
    }

    /** The lifetime with which a peer gets the values of a host. */
    long leaseMs(String host, long nowNs) {
        Long deadlineNs = deadlinesNs.get(host);
        return deadlineNs == null ? LEASE_MS : Math.max(1, (deadlineNs - nowNs) / 1_000_000);
    }

    /** Returns the hosts whose values end now. */
    List<String> takeDue(long nowNs) {
        List<String> due = new ArrayList<>(0);
        deadlinesNs.entrySet().removeIf(host -> host.getValue() - nowNs <= 0 && due.add(host.getKey()));
        gone.addAll(due);
        return due;
    }

    private void endBy(String host, long deadlineNs) {
        if (!gone.contains(host)) {
            deadlinesNs.merge(host, deadlineNs, (known, added) -> added - known < 0 ? added : known);
        }
    }
}
