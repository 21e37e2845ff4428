package io.nexusd.core.replay;

import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.store.OriginLog;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Fetch;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** The logs that this node holds, its own and inherited ones, and the fetches of other nodes from them. Does no I/O. Not thread-safe. */
final class LogStore {
    private static final int MAX_PAGE_BYTES = 1024 * 1024;
    /** A fetch waits this long for the interest of its node. Then it is answered, and repeated. */
    private static final long INTEREST_WAIT_NS = 500_000_000L;

    private static final int MAX_WAITING = 16_384;

    /** A log loses at most this part before the others are compared with it again. */
    private static final int SHRINK_STEPS = 16;

    private record Request(NodeId from, Fetch fetch, long untilNs) {}

    /** How much older the numbers of an inherited log look than its messages are. */
    private record Lag(long byNs, long untilNs) {}

    private final NotePeers peers;
    private final MeshClock clock;
    private final BiPredicate<NodeId, List<String>> isRouted;
    private final Map<String, OriginLog> inherited = new LinkedHashMap<>();
    private final Map<String, Lag> lags = new HashMap<>();
    private final List<Request> waiting = new ArrayList<>();
    /** Fetches that were answered as complete just now, perhaps by an interest that an outdated one is about to replace. */
    private final Deque<Request> completed = new ArrayDeque<>();

    private final OriginLog own;

    /** Creates a store that asks {@code isRouted} whether this node forwards the messages of filters to a peer. */
    LogStore(NotePeers peers, Store store, BiPredicate<NodeId, List<String>> isRouted) {
        this.peers = peers;
        this.clock = peers.clock();
        this.isRouted = isRouted;
        own = new OriginLog(store);
    }

    void clear() {
        own.clear();
        inherited.clear();
    }

    OriginLog own() {
        return own;
    }

    Map<String, OriginLog> inherited() {
        return inherited;
    }

    /** Reads a log of this node. One that it no longer holds has lost everything. */
    Page read(Fetch fetch, boolean isLive) {
        OriginLog log = fetch.getOrigin().equals(peers.self().value()) ? own : inherited.get(fetch.getOrigin());
        long head = clock.next();
        return log == null ? new Page(List.of(), head, head, true) : log.read(fetch, head, isLive);
    }

    void onFetch(NodeId from, Fetch asked) {
        boolean hasAge =
                asked.getAgeNs() > 0 && asked.getOrigin().equals(peers.self().value());
        Fetch fetch = asked.toBuilder()
                .setAfter(hasAge ? Math.min(asked.getAfter(), clock.ago(asked.getAgeNs())) : asked.getAfter())
                .setMaxBytes(Math.min(MAX_PAGE_BYTES, asked.getMaxBytes()))
                .build();
        Request request = new Request(from, fetch, clock.nowNs() + INTEREST_WAIT_NS);
        if (!answer(request, waiting.size() >= MAX_WAITING)) {
            waiting.add(request);
        }
    }

    private boolean answer(Request request, boolean isDue) {
        boolean isOwn = request.fetch().getOrigin().equals(peers.self().value());
        boolean isLive = !isOwn || isRouted.test(request.from(), request.fetch().getFiltersList());
        if (isLive || isDue) {
            Page page = read(request.fetch(), isLive);
            Wire.Page.Builder answer = Wire.Page.newBuilder()
                    .setId(request.fetch().getId())
                    .addAllMessages(PackedCodec.encode(page.messages(), clock.nowNs()))
                    .setThrough(page.through())
                    .setEvictedThrough(page.evictedThrough())
                    .setComplete(page.isComplete());
            peers.send(request.from(), Note.newBuilder().setPage(answer));
            if (isOwn && page.isComplete()) {
                completed.add(new Request(request.from(), request.fetch(), clock.nowNs() + NotePeers.PATIENCE_NS));
                if (completed.size() > MAX_WAITING) {
                    completed.remove();
                }
            }
        }
        return isLive || isDue;
    }

    /** The routes to a peer have changed. */
    void onInterest(NodeId peer) {
        if (completed.removeIf(request -> request.from().equals(peer)
                && !isRouted.test(peer, request.fetch().getFiltersList()))) {
            peers.send(peer, Note.newBuilder().setHole(true));
        }
        waiting.removeIf(request -> request.from().equals(peer) && answer(request, false));
    }

    /** Answers the fetches that have waited long enough; returns whether others wait. */
    boolean answerDue() {
        waiting.removeIf(request -> request.untilNs() - clock.nowNs() <= 0 && answer(request, true));
        return !waiting.isEmpty();
    }

    /** Applies the limits of age and size. The logs of origins that {@code keepsAge} accepts lose nothing by age. */
    void trim(ReplayLimits limits, Predicate<String> keepsAge) {
        completed.removeIf(request -> request.untilNs() - clock.nowNs() <= 0);
        lags.values().removeIf(lag -> lag.untilNs() - clock.nowNs() <= 0);
        if (!keepsAge.test(peers.self().value())) {
            own.removeThrough(agedThrough(peers.self().value(), limits));
        }
        inherited.forEach((origin, log) -> {
            if (!keepsAge.test(origin)) {
                log.removeThrough(agedThrough(origin, limits));
            }
        });
        shrink(limits);
    }

    /** Applies the limits of size. */
    void shrink(ReplayLimits limits) {
        own.shrinkTo(limits.logBytes());
        shrink(inherited.values(), limits.inheritedBytes());
    }

    /** Takes from the largest of some logs until they fit together. */
    static void shrink(Collection<OriginLog> logs, long maxBytes) {
        for (long excess = bytes(logs) - maxBytes; excess > 0; excess = bytes(logs) - maxBytes) {
            OriginLog largest = Collections.max(logs, Comparator.comparingLong(OriginLog::bytes));
            if (largest.bytes() == 0) {
                return;
            }
            largest.shrinkTo(largest.bytes() - Math.min(excess, largest.bytes() / SHRINK_STEPS + 1));
        }
    }

    static long bytes(Collection<OriginLog> logs) {
        return logs.isEmpty() ? 0 : logs.stream().mapToLong(OriginLog::bytes).sum();
    }

    /** The number up to which the messages of a log are too old. */
    long agedThrough(String origin, ReplayLimits limits) {
        return clock.ago(limits.logAgeNs())
                - (lags.containsKey(origin) ? lags.get(origin).byNs() : 0);
    }

    /** Takes that number from the last holder of a log, which states 0 up to release 0.4. */
    void setAgedThrough(String origin, long number, ReplayLimits limits) {
        long byNs = clock.ago(limits.logAgeNs()) - number;
        if (number > 0 && byNs > NotePeers.PATIENCE_NS) {
            lags.put(origin, new Lag(byNs, clock.nowNs() + limits.logAgeNs()));
        }
    }
}
