package io.nexusd.core.session;

import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A client that keeps its position. It reads with a delay, so that a broken stream loses events that were written. */
final class SimulatedSubscriber {
    final String filter;
    final List<Envelope> received = new ArrayList<>();
    /** When gaps were reported. */
    final List<Long> gapsNs = new ArrayList<>();

    private final SimulatedMesh mesh;
    private final Map<String, Long> since = new HashMap<>();
    private Deque<SubscriberEvent> stream = new ArrayDeque<>();
    private String position = "";
    private long awayUntilNs;
    SimulatedDaemon node;

    SimulatedSubscriber(SimulatedMesh mesh, String filter) {
        this.mesh = mesh;
        this.filter = filter;
    }

    void disconnect(long forNs) {
        if (node != null) {
            mesh.log(filter + " leaves " + node);
            node.onStreamClosed(filter);
            node = null;
            awayUntilNs = mesh.nowNs + forNs + SimulatedMesh.SECOND / 10;
        }
    }

    void step(Supplier<Optional<SimulatedDaemon>> balancer) {
        if (node == null) {
            if (mesh.nowNs >= awayUntilNs) {
                balancer.get().ifPresent(this::connect);
            }
        } else if (!node.isAlive || node.hasReleasedClients) {
            disconnect(0);
        } else {
            for (int room = mesh.random.nextInt(40); room > 0 && !stream.isEmpty(); room--) {
                read(stream.remove());
            }
        }
    }

    private void connect(SimulatedDaemon chosen) {
        mesh.log(filter + " connects to " + chosen);
        node = chosen;
        stream = new ArrayDeque<>();
        Optional<Position> from = position.isEmpty()
                ? Optional.empty()
                : Optional.of(Position.parse(position).after(since));
        String lastId =
                received.isEmpty() ? filter : received.get(received.size() - 1).messageId();
        Sink sink = new Sink(stream);
        chosen.later(() -> chosen.open(filter, filter, from, lastId, sink));
    }

    private void read(SubscriberEvent event) {
        if (event instanceof QueuedMessage message) {
            received.add(message.envelope());
            since.merge(message.envelope().source(), message.envelope().number(), Math::max);
        } else if (event instanceof Notice.Checkpoint checkpoint) {
            moveTo(checkpoint.position());
        } else if (event instanceof Notice.SubscriptionInfo info) {
            moveTo(info.position().orElseThrow());
        }
        if (event instanceof Notice.Gap
                || event instanceof Notice.BackpressureWarning
                || (event instanceof Notice.SubscriptionInfo info && info.gapDetected())) {
            mesh.log(filter + " gets " + event);
            gapsNs.add(mesh.nowNs);
        }
    }

    private void moveTo(Position next) {
        position = next.text();
        since.clear();
    }

    private record Sink(Deque<SubscriberEvent> events) implements SubscriberSink {
        @Override
        public void open(SubscribeOptions options, Listener listener) {}

        @Override
        public boolean writable() {
            return events.size() < 200;
        }

        @Override
        public void write(List<QueuedMessage> messages) {
            events.addAll(messages);
        }

        @Override
        public void notice(Notice notice) {
            events.add(notice);
        }

        @Override
        public Future<Void> end(EndReason reason, String detail) {
            return Future.succeededFuture();
        }
    }
}
