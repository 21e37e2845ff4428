package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Pull;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The pulls that an owner has not answered yet, so that its next job needs no offer. Does no I/O. Not thread-safe. */
final class WaitingPulls {
    private record Puller(NodeId node, String group) {}

    private record Waiting(Pull pull, long untilNs) {}

    private final MeshClock clock;
    private final Map<Puller, Waiting> oldestFirst = new LinkedHashMap<>();

    WaitingPulls(MeshClock clock) {
        this.clock = clock;
    }

    void add(NodeId node, Pull pull) {
        oldestFirst.putIfAbsent(new Puller(node, pull.getGroup()), new Waiting(pull, clock.nowNs() + Workers.WAIT_NS));
    }

    Optional<Pull> take(NodeId node, String group) {
        return Optional.ofNullable(oldestFirst.remove(new Puller(node, group))).map(Waiting::pull);
    }

    /** Removes the pulls whose time has passed, and has each of them answered. */
    void expire(BiConsumer<NodeId, Pull> answer) {
        for (var all = oldestFirst.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Puller, Waiting> oldest = all.next();
            if (oldest.getValue().untilNs() - clock.nowNs() > 0) {
                return;
            }
            all.remove();
            answer.accept(oldest.getKey().node(), oldest.getValue().pull());
        }
    }

    /** A node has given up its pulls. */
    void remove(NodeId node) {
        oldestFirst.keySet().removeIf(puller -> puller.node().equals(node));
    }

    boolean isEmpty() {
        return oldestFirst.isEmpty();
    }
}
