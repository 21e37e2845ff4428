package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.WrongAddress;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Advertised endpoints at which another node answers. Reports each once, after a grace period in which a node may restart or correct
 * its address. Bounded. Not thread-safe.
 */
final class WrongAddresses {
    static final int MAX_ENTRIES = 512;

    private static final long FORGET_AFTER_MS = 600_000;

    /** An endpoint, the node that advertises it, and the node that answers there. */
    record Wrong(NodeId id, String name, Endpoint endpoint, NodeIdentity answered) {}

    private static final class Entry {
        private final Endpoint endpoint;
        private final NodeIdentity answered;
        private final long sinceMonoMs;
        private boolean reported;

        private Entry(Endpoint endpoint, NodeIdentity answered, long sinceMonoMs) {
            this.endpoint = endpoint;
            this.answered = answered;
            this.sinceMonoMs = sinceMonoMs;
        }
    }

    private final Map<NodeId, Entry> byAdvertiser = new BoundedMap<>(MAX_ENTRIES);

    /** A dial reached another node than the one that advertises the endpoint. */
    void add(WrongAddress wrong, long nowMonoMs) {
        Entry known = byAdvertiser.get(wrong.expected());
        boolean isNew = known == null
                || !known.endpoint.equals(wrong.endpoint())
                || !known.answered.id().equals(wrong.answered().id());
        if (isNew) {
            byAdvertiser.put(wrong.expected(), new Entry(wrong.endpoint(), wrong.answered(), nowMonoMs));
        }
    }

    /**
     * Returns, once each, the members that still advertise a wrong endpoint and have been heard since it was recorded.
     *
     * @param graceMs time for a member to correct its address
     */
    List<Wrong> takeDue(Members members, long graceMs, long nowMonoMs) {
        List<Wrong> due = new ArrayList<>();
        byAdvertiser.entrySet().removeIf(advertised -> {
            Entry entry = advertised.getValue();
            Optional<RemoteMember> member = members.find(advertised.getKey());
            if (member.isEmpty()) {
                return nowMonoMs - entry.sinceMonoMs > FORGET_AFTER_MS;
            }
            NodeIdentity identity = member.get().identity();
            if (!identity.mesh().equals(entry.endpoint)) {
                return true;
            }
            boolean isHeardSince = member.get().heardMonoMs() > entry.sinceMonoMs;
            if (!entry.reported && isHeardSince && nowMonoMs - entry.sinceMonoMs >= graceMs) {
                entry.reported = true;
                due.add(new Wrong(identity.id(), identity.name(), entry.endpoint, entry.answered));
            }
            return false;
        });
        return due;
    }

    /**
     * Returns, once, the wrong endpoint of a node that is not a member here but was named by one.
     *
     * @param graceMs members may name a node for this long after it has ended
     */
    Optional<Wrong> onLearned(KnownMember node, long graceMs, long nowMonoMs) {
        Entry entry = byAdvertiser.get(node.id());
        if (entry == null
                || entry.reported
                || !entry.endpoint.equals(node.mesh())
                || nowMonoMs - entry.sinceMonoMs < graceMs) {
            return Optional.empty();
        }
        entry.reported = true;
        return Optional.of(new Wrong(node.id(), node.name(), entry.endpoint, entry.answered));
    }
}
