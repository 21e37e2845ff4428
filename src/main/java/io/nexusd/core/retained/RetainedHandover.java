package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.PresentValues;
import io.nexusd.proto.notes.Wire.Retained.Change;
import io.nexusd.proto.notes.Wire.RetainedStored;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Delays a retirement until other servers have confirmed that each retained message and tombstone of this node, or a newer version, is on their
 * disks. Hashes cannot show that: a server may lack the room, or have the messages only in memory. Lives on the event loop of the router.
 */
final class RetainedHandover implements Drainable {
    private static final int PAGE_VERSIONS = 500;

    /** The pause after all servers have failed to store a page. */
    private static final long RETRY_NS = 1_000_000_000L;

    /** One attempt at one server. The next attempt reads the store again, because messages expire and change. */
    private final class Page extends RetainedRequests.Request {
        private final Runnable onStored;

        Page(List<Change> changes, Runnable onStored) {
            requests.super();
            versions.addAll(changes);
            this.onStored = onStored;
        }

        @Override
        void onAnswer(NodeId from, RetainedStored answer) {
            if (!from.equals(server)) {
                return;
            }
            if (answer.getRefusal().isEmpty()) {
                onStored.run();
                refusal = "";
            } else {
                passedOver.add(from);
                refusal = "; the server " + peers.name(from) + " cannot store them: " + answer.getRefusal();
            }
            close();
        }

        @Override
        void advance() {
            if (lacksServer()) {
                close();
            } else if (ageNs() > RetainedCommits.TIMEOUT_NS) {
                passedOver.add(server);
                close();
            }
        }

        private void close() {
            isAsking = false;
            end(null);
        }
    }

    private final NotePeers peers;
    private final RetainedStore store;
    private final RetainedRequests requests;
    private final Set<NodeId> passedOver = new HashSet<>();

    /** The messages up to this topic are on other disks. */
    private String confirmedTopic = "";

    /** The tombstones that no other server has confirmed. They follow the messages, which may be cleared meanwhile, and are null until then. */
    private List<Version> tombstones;

    private String refusal = "";
    private long pausedUntilNs;
    private boolean isAsking;
    private boolean isDone;

    RetainedHandover(NotePeers peers, RetainedStore store, RetainedRequests requests) {
        this.peers = peers;
        this.store = store;
        this.requests = requests;
    }

    @Override
    public void handOver(int withinMs) {
        pausedUntilNs = peers.clock().nowNs();
    }

    @Override
    public void proceed(DrainPhase phase) {
        long nowNs = peers.clock().nowNs();
        if (!peers.isRetiring() || isDone || isAsking || nowNs - pausedUntilNs < 0) {
            return;
        }
        List<Change> messages = tombstones == null ? nextMessages(nowNs) : List.of();
        if (messages.isEmpty()) {
            passTombstones();
        } else {
            ask(new Page(messages, () -> confirmedTopic = messages.getLast().getTopic()));
        }
    }

    private List<Change> nextMessages(long nowNs) {
        List<Change> messages = new ArrayList<>();
        for (Envelope message : store.from(confirmedTopic, false)) {
            if (messages.size() == PAGE_VERSIONS) {
                break;
            }
            if (!PresentValues.isValue(message) && !message.expiredAt(nowNs)) {
                messages.add(RetainedRelay.change(message));
            }
        }
        return messages;
    }

    /** Without the tombstones, a server that has missed a clearing would keep the older value. */
    private void passTombstones() {
        if (tombstones == null) {
            tombstones = store.tombstones().versions().stream()
                    .filter(version -> !PresentValues.isMarked(version.messageId()))
                    .toList();
        }
        if (tombstones.isEmpty()) {
            isDone = true;
            return;
        }
        List<Change> page = tombstones.stream()
                .limit(PAGE_VERSIONS)
                .map(version -> RetainedRelay.change(RetainedSync.clearing(version)))
                .toList();
        ask(new Page(page, () -> tombstones = tombstones.subList(page.size(), tombstones.size())));
    }

    private void ask(Page page) {
        Optional<NodeId> server =
                peers.standby(member -> peers.placement().hasDisk(member) && !passedOver.contains(member));
        if (server.isEmpty()) {
            passedOver.clear();
            pausedUntilNs = peers.clock().nowNs() + RETRY_NS;
        } else {
            isAsking = true;
            requests.open(page);
            page.ask(server);
        }
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        return peers.isRetiring() && !isDone
                ? Optional.of("another server to store the retained messages" + refusal)
                : Optional.empty();
    }
}
