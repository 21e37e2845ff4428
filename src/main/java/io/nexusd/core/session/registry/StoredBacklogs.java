package io.nexusd.core.session.registry;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.core.session.BacklogOwner;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.storage.BacklogRoom;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the stored sessions within their {@link BacklogRoom} without dropping a message. A session is full when its pages have
 * filled their share of the disk, and its later messages their share of the memory. The router refuses the publishers of a full session,
 * and the messages in transit are still kept. An absent MQTT session ends instead. Lives on the event loop of the sessions.
 */
public final class StoredBacklogs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredBacklogs.class);
    private static final double HALF = 0.5;
    private static final double HYSTERESIS = 0.1;

    private final Vertx vertx;
    private final Bus bus;
    private final SessionStore store;
    private final PageReads reads;
    private final Supplier<Settings> settings;
    private final Map<Session, BacklogOwner> owners = new LinkedHashMap<>();
    private final Map<String, Session> byKey = new HashMap<>();
    private final DoubleAccumulator fill = new DoubleAccumulator((before, latest) -> latest, 0);

    private List<FullSessions.Filter> announced = List.of();
    private boolean isScheduled;
    private boolean hasWarned;

    /** The {@link BacklogRoom#fill} after sessions have last written pages to make room. */
    private double relievedFill;

    StoredBacklogs(Vertx vertx, Bus bus, Meters meters, SessionStore store, Supplier<Settings> settings) {
        this.vertx = vertx;
        this.bus = bus;
        this.store = store;
        reads = new PageReads(store);
        this.settings = settings;
        meters.gauge(MeterId.SESSIONS_FILL_RATIO, fill);
    }

    /** Adds a session that is stored. */
    public void add(Session session, SubscriberSink sink) {
        owners.put(session, sink.backlogOwner());
        byKey.put(session.mailbox().journal().key(), session);
        session.mailbox().pageWith(reads, sink);
    }

    void remove(Session session) {
        byKey.remove(session.mailbox().journal().key(), session);
        // The session may be opened again in this turn, so the review waits for its end.
        if (owners.remove(session) != null && fill.get() > 0) {
            reviewSoon();
        }
    }

    /** Those of some sessions that lack their route, or earlier messages from a log. */
    public Roaming.Behind behind(Roaming.Readers readers) {
        Optional<String> origin = readers.origin().map(NodeId::value);
        return new Roaming.Behind(
                readers.keys().stream()
                        .filter(key -> byKey.containsKey(key) && byKey.get(key).mayLack(origin))
                        .toList(),
                readers.keys().stream().filter(key -> !byKey.containsKey(key)).toList());
    }

    /** A stored session has got messages. Returns whether it is near enough to a refusal that its publishers should rather wait. */
    boolean onGrown(Session session) {
        BacklogRoom room = store.room();
        long bytes = bytesOf(session);
        if ((!session.mailbox().isFull() && room.isFull(bytes))
                || room.fill() > Math.max(PagingRules.CROWDED, relievedFill + HYSTERESIS / 2)) {
            reviewSoon();
        }
        return room.isFull(2 * bytes);
    }

    private void reviewSoon() {
        if (!isScheduled) {
            isScheduled = true;
            vertx.runOnContext(v -> {
                isScheduled = false;
                review();
            });
        }
    }

    /** Decides which sessions are full. To be called periodically, and not from within a call to a sink. */
    void review() {
        if (!store.isOn()) {
            return;
        }
        store.setLimits(settings.get().data());
        reads.tick();
        if (store.room().fill() > PagingRules.CROWDED) {
            writePages();
        }
        relievedFill = store.room().fill();
        if (store.room().fill() > HALF || !announced.isEmpty()) {
            makeRoom();
            announceFull();
        }
        report(store.room());
    }

    /** Moves messages to the disk, those of the largest sessions first. */
    private void writePages() {
        long nowNs = System.nanoTime();
        owners.keySet().stream()
                .filter(session -> bytesOf(session) > 0 && session.canWritePages())
                .sorted(Comparator.comparingLong(StoredBacklogs::bytesOf).reversed())
                .takeWhile(session -> store.room().fill() > PagingRules.RELIEVED)
                .forEach(session -> session.writePages(nowNs));
    }

    /** Takes room from the sessions that end or drop messages instead of refusing publishers, the largest first. */
    private void makeRoom() {
        BacklogRoom room = store.room();
        Map<Boolean, List<Session>> byYielding = owners.keySet().stream()
                .collect(Collectors.partitioningBy(session -> !session.mailbox().isLossless()
                        || (owners.get(session).givesWay(room.isOverrunBy(bytesOf(session)))
                                && (room.isOverrunBy(bytesOf(session)) || !session.canWritePages()))));
        long keptBytes = byYielding.get(false).stream()
                .mapToLong(StoredBacklogs::bytesOf)
                .sum();
        byYielding.get(true).stream()
                .filter(session -> room.mustGiveWay(bytesOf(session), keptBytes))
                .sorted(Comparator.comparingLong(StoredBacklogs::bytesOf).reversed())
                .forEach(session -> takeRoom(session, () -> store.room().mustGiveWay(bytesOf(session), keptBytes)));
    }

    private void takeRoom(Session session, BooleanSupplier isNeeded) {
        if (!session.mailbox().isLossless()) {
            boolean hasDropped = true;
            while (hasDropped && isNeeded.getAsBoolean()) {
                hasDropped = session.shedTo(
                                session.mailbox().heldBytes() / 8 * 7,
                                false,
                                settings.get().delivery())
                        > 0;
            }
        } else if (isNeeded.getAsBoolean()) {
            owners.get(session).evict();
        }
    }

    private void announceFull() {
        BacklogRoom room = store.room();
        Map<FullSessions.Filter, FullSessions.Filter> byTopics = new LinkedHashMap<>();
        owners.forEach((session, owner) -> {
            Mailbox mailbox = session.mailbox();
            mailbox.setFull(mailbox.isLossless()
                    && (mailbox.isFull() ? room.staysFull(bytesOf(session)) : room.isFull(bytesOf(session))));
            if (mailbox.isFull()) {
                owner.fullFilters()
                        .forEach(one ->
                                byTopics.putIfAbsent(one.toBuilder().clearName().build(), one));
            }
        });
        List<FullSessions.Filter> full = List.copyOf(byTopics.values());
        if (!full.equals(announced)) {
            announced = full;
            bus.publish(Roaming.FULL, FullSessions.newBuilder().addAllFull(full).build());
        }
    }

    private void report(BacklogRoom room) {
        double used = Math.max(room.fill(), store.pagesFill());
        fill.accumulate(used);
        if (used >= HALF && !hasWarned) {
            LOG.warn(
                    "stored sessions take half of their room, the publishers of a full one are refused memory_percent={} disk_percent={};"
                            + " nexusd-cli DURABLES and nexusd-cli MQTT show which subscriber is slow or unused",
                    Math.round(100 * room.fill()),
                    Math.round(100 * store.pagesFill()));
        }
        hasWarned = used >= (hasWarned ? HALF - HYSTERESIS : HALF);
    }

    private static long bytesOf(Session session) {
        return session.mailbox().journal().bytes();
    }
}
