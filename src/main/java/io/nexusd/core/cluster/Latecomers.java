package io.nexusd.core.cluster;

import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.TopicTrie;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The publishes of the first seconds, replayed to nodes that started before this one. This node accepts publishes before it knows the
 * interest of those nodes. They receive these publishes later, so that a restart loses no message for them. Nodes that read the origin
 * log get only the messages for their groups. Bounded by time, messages and
 * bytes; the oldest publish is removed first. Not thread-safe.
 */
public final class Latecomers {
    /** Within this time, a starting node learns the interest of the others: twice the time after which a silent node counts as dead. */
    static final long KEEP_NS = 10_000_000_000L;

    /** A publish, with the peers and the groups that have received it. Few are replayed, so it only refers to the lists of its route. */
    private static final class Kept {
        final Envelope envelope;
        final int bytes;
        private final List<Receiver> receivers;
        private List<String> assignedFilters;

        Kept(Envelope envelope, List<Receiver> receivers, List<String> assignedFilters) {
            this.envelope = envelope;
            this.receivers = receivers;
            this.assignedFilters = assignedFilters;
            bytes = envelope.memoryBytes();
        }

        boolean wasSentTo(NodeId peer) {
            return receivers.stream().anyMatch(receiver -> receiver.id().equals(peer));
        }

        /** Assigns the publish to the groups in this interest that have not received it, and returns their shared filters. */
        List<String> assignTo(Set<String> interest) {
            Set<String> assigned = new HashSet<>(assignedFilters);
            List<String> added = interest.stream()
                    .filter(element -> SharedFilter.isShared(element) && assigned.add(element))
                    .toList();
            assignedFilters = List.copyOf(assigned);
            return added;
        }
    }

    private final long startedAtMs;
    private final BooleanSupplier knowsMembers;
    private final Deque<Kept> kept = new ArrayDeque<>();
    /** Nodes that started earlier, and whose interest is not known yet. */
    private final Set<NodeId> awaited = new HashSet<>();
    /** All nodes that became members. One that leaves and returns gets no replay. */
    private final Set<NodeId> met = new HashSet<>();

    private boolean started;
    private long endNs;
    private int maxMessages;
    private long maxBytes;
    private long bytes;
    private boolean ended;

    /**
     * Creates an empty replay; {@link #start} starts its time limit.
     *
     * @param startedAtMs start of this node, wall clock
     * @param knowsMembers whether this node has met the members that it found at its start
     */
    public Latecomers(long startedAtMs, BooleanSupplier knowsMembers, int maxMessages, long maxBytes) {
        this.knowsMembers = knowsMembers;
        this.startedAtMs = startedAtMs;
        setLimits(maxMessages, maxBytes);
    }

    /** Called when applications can publish. Only the first call has an effect. */
    public void start(long nowNs) {
        if (!started) {
            started = true;
            endNs = nowNs + KEEP_NS;
        }
    }

    /** Restarts the time limit, because this node has not reached its mesh yet. */
    public void extend(long nowNs) {
        endNs = nowNs + KEEP_NS;
    }

    public void setLimits(int messages, long byteCount) {
        maxMessages = messages;
        maxBytes = byteCount;
        shrinkTo(maxBytes);
    }

    /** Called for each new member. A node that does not state its start counts as newer than this one. */
    public void onMember(NodeIdentity peer) {
        boolean older = peer.startedAtMs() > 0 && peer.startedAtMs() < startedAtMs;
        if (!ended && met.add(peer.id()) && older) {
            awaited.add(peer.id());
        }
    }

    /** Whether a publish may have receivers of which this node has yet to learn. */
    public boolean mayFindReceivers(long nowNs) {
        return !knowsMembers.getAsBoolean() || (!hasEnded(nowNs) && !awaited.isEmpty());
    }

    /**
     * Keeps a publish, as long as any latecomers are expected. The lists must not change afterwards.
     *
     * @param receivers the peers that receive it now
     * @param sharedFilters the shared filters for which a member was found
     */
    public void keep(Envelope envelope, List<Receiver> receivers, List<String> sharedFilters, long nowNs) {
        if (hasEnded(nowNs)) {
            return;
        }
        Kept publish = new Kept(envelope, receivers, sharedFilters);
        kept.addLast(publish);
        bytes += publish.bytes;
        shrinkTo(maxBytes);
    }

    /** Called with the first interest of a peer; returns the earlier publishes for it, in order. */
    public List<Forwarding> replayTo(NodeId peer, List<String> interest, long nowNs) {
        boolean wasAwaited = awaited.remove(peer);
        if (hasEnded(nowNs) || !wasAwaited) {
            return List.of();
        }
        TopicTrie<String> wanted = new TopicTrie<>();
        interest.forEach(element -> wanted.add(SharedFilter.filterOf(element), element));
        List<Forwarding> replayed = new ArrayList<>();
        Set<String> matched = new HashSet<>();
        for (Kept publish : kept) {
            if (publish.wasSentTo(peer) || publish.envelope.expiredAt(nowNs)) {
                continue;
            }
            matched.clear();
            wanted.match(publish.envelope.topic(), matched);
            List<String> sharedFilters = publish.assignTo(matched);
            if (!sharedFilters.isEmpty()) {
                replayed.add(new Forwarding(publish.envelope, List.of(new Receiver(peer, false, sharedFilters, 0))));
            }
        }
        return replayed;
    }

    /** The memory of the kept publishes. */
    public long bytes(long nowNs) {
        return hasEnded(nowNs) ? 0 : bytes;
    }

    /** Gives up the oldest publishes, because memory is short. */
    public void shrinkTo(long allowedBytes) {
        while (kept.size() > maxMessages || bytes > Math.max(0, allowedBytes)) {
            bytes -= kept.pollFirst().bytes;
        }
    }

    private boolean hasEnded(long nowNs) {
        if (!ended && started && nowNs - endNs >= 0) {
            ended = true;
            kept.clear();
            awaited.clear();
            met.clear();
            bytes = 0;
        }
        return ended;
    }
}
