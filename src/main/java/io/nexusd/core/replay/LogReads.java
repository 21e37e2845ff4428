package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Recovery.Progress;
import io.nexusd.bus.Recovery.Read;
import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Fetch;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The reads of local subscriptions. Sends each to a holder of its log, or decides that the log is away or lost. Does no I/O. Not thread-safe. */
final class LogReads {
    /** The unanswered fetches from one origin. They bound what its holder queues for this node. */
    private static final int WINDOW = 16;

    /** The window for an origin that has published nothing, whose answers are empty. Each session of a fleet asks each origin. */
    private static final int EMPTY_WINDOW = 512;

    /** Many reads that wait for a holder are looked at again after this time, and not with each further read. */
    private static final long RESCAN_NS = 100_000_000L;

    static final long JOINING_NS = 3 * NotePeers.PATIENCE_NS;

    private static final class Pending {
        private final Read read;
        private final Consumer<Found> reply;
        private NodeId askedOf;

        Pending(Read read, Consumer<Found> reply) {
            this.read = read;
            this.reply = reply;
        }
    }

    /** The reads of one origin; at most one for each subscription. */
    private static final class Reads {
        private final Deque<Pending> waiting = new ArrayDeque<>();
        private final Map<Long, Pending> asked = new LinkedHashMap<>();
        private long progressNs;
        private long scannedNs;
    }

    private final NotePeers peers;
    private final MeshClock clock;
    private final Origins origins;
    private final LogStore logs;
    private final Supplier<ReplayLimits> limits;
    private final Map<String, Reads> byOrigin = new LinkedHashMap<>();
    private long lastId;

    LogReads(NotePeers peers, Origins origins, LogStore logs, Supplier<ReplayLimits> limits) {
        this.peers = peers;
        this.clock = peers.clock();
        this.origins = origins;
        this.logs = logs;
        this.limits = limits;
    }

    void read(Read read, Consumer<Found> reply) {
        Reads reads = byOrigin.computeIfAbsent(read.origin(), id -> new Reads());
        reads.waiting.add(new Pending(read, reply));
        // With open fetches, their answers and timeouts are looked at once in this turn, by the next advance.
        if (reads.asked.size() < WINDOW && !advance(read.origin(), reads)) {
            byOrigin.remove(read.origin());
        }
    }

    void onPage(NodeId from, Wire.Page answer) {
        List<Packed> messages = PackedCodec.decode(answer.getMessagesList(), clock.nowNs());
        Page page = new Page(messages, answer.getThrough(), answer.getEvictedThrough(), answer.getComplete());
        for (Reads reads : byOrigin.values()) {
            Pending pending = reads.asked.get(answer.getId());
            if (pending != null && from.equals(pending.askedOf)) {
                reads.asked.remove(answer.getId());
                reads.progressNs = clock.nowNs();
                pending.reply.accept(found(pending.read, page, answer.getJumped()));
                return;
            }
        }
    }

    /** Repeats the fetches from a member, because notes were lost. */
    void onReset(NodeId peer) {
        byOrigin.values()
                .forEach(reads -> reads.asked
                        .values()
                        .removeIf(pending -> peer.equals(pending.askedOf) && reads.waiting.add(pending)));
    }

    /** Sends and answers what the present state allows; returns whether reads remain. */
    boolean advance() {
        byOrigin.entrySet().removeIf(entry -> !advance(entry.getKey(), entry.getValue()));
        return !byOrigin.isEmpty();
    }

    private boolean advance(String id, Reads reads) {
        long stalledNs = clock.nowNs() - reads.progressNs;
        reads.asked
                .values()
                .removeIf(pending -> peers.isReachable(pending.askedOf)
                        ? isTimedOut(pending, stalledNs)
                        : reads.waiting.add(pending));
        Origin origin = origins.get(id);
        Optional<NodeId> holder = origin == null
                ? Optional.empty()
                : origin.holders.stream().filter(peers::isReachable).min(Comparator.comparing(peers::isDraining));
        if (holder.isEmpty() && reads.waiting.size() > WINDOW && clock.nowNs() - reads.scannedNs < RESCAN_NS) {
            return true;
        }
        reads.scannedNs = clock.nowNs();
        int window = origin != null && origin.topics.isEmpty() ? EMPTY_WINDOW : WINDOW;
        for (int left = reads.waiting.size(); left > 0 && reads.asked.size() < window; left--) {
            Pending pending = reads.waiting.remove();
            Optional<Found> known = withoutFetch(origin, pending.read, holder.isPresent());
            if (known.isPresent()) {
                pending.reply.accept(known.get());
            } else if (holder.isEmpty()) {
                reads.waiting.add(pending);
            } else {
                reads.progressNs = reads.asked.isEmpty() ? clock.nowNs() : reads.progressNs;
                pending.askedOf = holder.get();
                reads.asked.put(++lastId, pending);
                peers.send(pending.askedOf, Note.newBuilder().setFetch(fetch(pending.read)));
            }
        }
        return !reads.waiting.isEmpty() || !reads.asked.isEmpty();
    }

    /** Answers a read whose holder does not. One that holds back no other messages waits longer, for the sake of slow links. */
    private boolean isTimedOut(Pending pending, long stalledNs) {
        boolean isOver = stalledNs
                > (pending.read.awayNs() == 0
                        ? NotePeers.PATIENCE_NS
                        : limits.get().floorLagNs());
        if (isOver) {
            origins.setMute(pending.askedOf, true);
            pending.reply.accept(unreachable(pending.read.awayNs() + stalledNs));
        }
        return isOver;
    }

    private Optional<Found> withoutFetch(Origin origin, Read read, boolean isReachable) {
        if (origin == null) {
            // A node that has not joined its mesh knows no other origin yet.
            boolean mayBeFound = peers.joining().isMissingItsMesh()
                    && read.awayNs() <= limits.get().floorLagNs();
            return Optional.of(
                    mayBeFound || mayBeJoining(read)
                            ? Found.nothing(Progress.AWAY, 0)
                            : Found.lost(Loss.NODE_LOST, clock.next()));
        }
        if (origin.holders.contains(peers.self())) {
            return Optional.of(found(read, logs.read(fetch(read), true), false));
        }
        if (origin.blocked != null && origin.sealedAt == 0 && origin.blocked.highest(read.filters()) > read.after()) {
            return Optional.of(Found.lost(Loss.NODE_LOST, clock.next()));
        }
        boolean isExpected = origins.isExpected(origin);
        boolean hasEnded = origin.sealedAt > 0 || (origin.isGivenUp && !isExpected);
        if (hasEnded && (read.after() >= origin.end() || !origin.mayMatch(read.filters()))) {
            return Optional.of(Found.nothing(Progress.LIVE, read.after()));
        }
        if (origins.isPassedOver(origin) && !origin.mayMatch(read.filters())) {
            return Optional.of(Found.nothing(Progress.LIVE, read.after()));
        }
        if (isReachable || (isExpected && origin.mayMatch(read.filters()))) {
            return Optional.empty();
        }
        // Members notice the same loss some moments apart.
        return Optional.of(
                origin.isGivenUp && !isExpected
                        ? Found.lost(Loss.NODE_LOST, clock.next(), origin.lostAt - NotePeers.PATIENCE_NS)
                        : unreachable(read.awayNs()));
    }

    /** Whether an unknown origin has run so recently that it may have met other members, and not yet this one. */
    private boolean mayBeJoining(Read read) {
        return read.after() > peers.joining().joinedAt()
                && Math.max(clock.sinceNs(read.after()), read.awayNs()) < JOINING_NS;
    }

    private Found unreachable(long awayNs) {
        return awayNs > limits.get().floorLagNs()
                ? Found.lost(Loss.NODE_LOST, 0, clock.ago(awayNs))
                : Found.nothing(Progress.AWAY, 0);
    }

    private Fetch fetch(Read read) {
        return Fetch.newBuilder()
                .setId(lastId)
                .setOrigin(read.origin())
                .addAllFilters(read.filters())
                .setAfter(read.after())
                .setAgeNs(read.isFromStart() ? clock.sinceNs(read.after()) : 0)
                .setMaxBytes(read.maxBytes())
                .setStored(read.isStored())
                .build();
    }

    private Found found(Read read, Page page, boolean hasJumped) {
        Origin origin = origins.get(read.origin());
        boolean isSealed = origin != null && origin.sealedAt > 0;
        Progress progress = !page.isComplete() ? Progress.MORE : isSealed ? Progress.SEALED : Progress.LIVE;
        Optional<Loss> loss = page.evictedThrough() > read.after() && !precedesStart(read, page.evictedThrough())
                ? Optional.of(Loss.EVICTED)
                : Optional.empty();
        List<Envelope> messages = page.messages().stream().map(Packed::unpack).toList();
        long through = page.through();
        if (progress == Progress.SEALED) {
            // The clock of the holder would keep the origin in the position, above every floor, until it is forgotten.
            long last = messages.isEmpty()
                    ? read.after()
                    : messages.get(messages.size() - 1).number();
            through = Math.min(through, Math.max(Math.max(last, origin.sealedAt), page.evictedThrough()));
        }
        return new Found(progress, messages, through, loss, page.evictedThrough(), 0, hasJumped);
    }

    /** The clock of this node may have been behind at the start of a subscription, so that all of a log seems newer. */
    private boolean precedesStart(Read read, long number) {
        return read.isFromStart() && clock.sinceNs(number) > clock.sinceNs(read.after()) + NotePeers.PATIENCE_NS;
    }
}
