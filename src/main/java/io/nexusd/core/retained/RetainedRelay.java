package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Version;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Spread;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Retained;
import io.nexusd.proto.notes.Wire.Retained.Change;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings retained messages to the members that their origin does not reach. Only versions are spread, and each node fetches those that it lacks,
 * so it gets a message once and at its own pace. {@link RetainedSync} repairs what is missed. Lives on the event loop of the router.
 */
final class RetainedRelay {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedRelay.class);

    private static final long TURN_MS = 20;
    /** A node with subscribers waits this long for the direct copy, which is in order with the other messages of its publisher. */
    private static final long DIRECT_NS = 1_000_000_000L;

    private static final int MAX_TOPICS = 100_000;
    private static final int CHANGES_PER_NOTE = 2_000;

    private record Wanted(Version version, NodeId from, long dueNs) {}

    private final Vertx vertx;
    private final Bus bus;
    private final RetainedStore store;
    private final Predicate<String> hasSubscribers;
    private final Consumer<Envelope> onMessage;
    private final Spread<String, Change> spread;
    private final Map<String, Wanted> wanted = new BoundedMap<>(MAX_TOPICS);
    private final Set<NodeId> fetchingFrom = new HashSet<>();
    private final Set<String> fetching = new HashSet<>();
    private boolean isScheduled;

    /** Creates a relay that passes fetched messages to {@code onMessage}; one without payload clears its topic. */
    RetainedRelay(
            Vertx vertx,
            Bus bus,
            NotePeers peers,
            RetainedStore store,
            Predicate<String> hasSubscribers,
            Consumer<Envelope> onMessage) {
        this.vertx = vertx;
        this.bus = bus;
        spread = new Spread<>(peers, MAX_TOPICS, (older, newer) -> newer, RetainedRelay::notes);
        this.store = store;
        this.hasSubscribers = hasSubscribers;
        this.onMessage = onMessage;
    }

    /** The store has taken a message in place of an older one, or as the first of its topic. */
    void onStored(Envelope message) {
        String topic = message.topic();
        if (!spread.isRelaying()) {
            return;
        }
        spread.relay(topic, change(message));
        // Direct copies are arriving, so a later version will probably come that way too.
        wanted.computeIfPresent(topic, (same, one) -> want(one.version(), one.from()));
        schedule();
    }

    /** Tells the neighbours of a clearing that no message brings them. */
    void announce(Envelope clearing) {
        notes(Map.of(clearing.topic(), change(clearing))).forEach(spread::announce);
    }

    static Change change(Envelope message) {
        return Change.newBuilder()
                .setTopic(message.topic())
                .setTimestampMs(message.timestampMs())
                .setSource(message.source())
                .setMessageId(message.messageId())
                .setCleared(message.payload().isEmpty())
                .build();
    }

    static Version version(Change change) {
        return new Version(
                change.getTopic(),
                change.getTimestampMs(),
                change.getSource(),
                change.getMessageId(),
                change.getCleared());
    }

    private static List<Note> notes(Map<String, Change> byTopic) {
        return Parts.of(List.copyOf(byTopic.values()), change -> 1, CHANGES_PER_NOTE).stream()
                .map(part -> Note.newBuilder()
                        .setRetained(Retained.newBuilder().addAllChanges(part))
                        .build())
                .toList();
    }

    void onNote(NodeId from, Retained note) {
        for (Change change : note.getChangesList()) {
            Version version = version(change);
            if (store.wantsOrReports(version)) {
                wanted.merge(
                        version.topic(),
                        want(version, from),
                        (known, next) -> VersionOrder.isNewer(version, known.version())
                                ? new Wanted(version, from, known.dueNs())
                                : known);
                schedule();
            }
        }
    }

    private Wanted want(Version version, NodeId from) {
        return new Wanted(version, from, System.nanoTime() + (hasSubscribers.test(version.topic()) ? DIRECT_NS : 0));
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            vertx.setTimer(TURN_MS, timer -> {
                isScheduled = false;
                spread.flush();
                fetchDue();
            });
        }
    }

    private void fetchDue() {
        long nowNs = System.nanoTime();
        Map<NodeId, List<Wanted>> due = new HashMap<>();
        List<Version> cleared = new ArrayList<>();
        wanted.values().removeIf(one -> {
            if (one.dueNs() - nowNs > 0
                    || fetchingFrom.contains(one.from())
                    || fetching.contains(one.version().topic())) {
                return false;
            }
            if (!store.wantsOrReports(one.version())) {
                return true;
            }
            if (one.version().cleared()) {
                return cleared.add(one.version());
            }
            List<Wanted> page = due.computeIfAbsent(one.from(), from -> new ArrayList<>());
            return page.size() < Retention.MAX_TOPICS_ASKED && page.add(one);
        });
        cleared.forEach(version -> onMessage.accept(RetainedSync.clearing(version)));
        due.forEach(this::fetch);
        if (!wanted.isEmpty()) {
            schedule();
        }
    }

    private void fetch(NodeId from, List<Wanted> page) {
        List<String> topics = page.stream().map(one -> one.version().topic()).toList();
        fetchingFrom.add(from);
        fetching.addAll(topics);
        bus.request(Retention.FETCH_MESSAGES, new Retention.FetchMessages(from, topics))
                .onComplete(result -> {
                    fetchingFrom.remove(from);
                    topics.forEach(fetching::remove);
                    if (result.failed()) {
                        LOG.debug(
                                "retained messages not fetched peer={} error={}",
                                from,
                                result.cause().getMessage());
                        return;
                    }
                    Set<String> answered = new HashSet<>();
                    for (Envelope message : result.result().envelopes()) {
                        answered.add(message.topic());
                        onMessage.accept(message);
                    }
                    if (topics.stream().anyMatch(answered::contains)) {
                        // The response has a limit of its own.
                        page.stream()
                                .filter(one -> !answered.contains(one.version().topic()))
                                .forEach(one -> wanted.putIfAbsent(one.version().topic(), one));
                        schedule();
                    }
                });
    }
}
