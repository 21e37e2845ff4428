package io.nexusd.core.replay;

import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.store.OriginLog;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import io.nexusd.model.StoredFilter;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Bequest.Jump;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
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

    private final NotePeers peers;
    private final MeshClock clock;
    private final BiPredicate<NodeId, List<String>> isRouted;
    private final Map<String, OriginLog> inherited = new LinkedHashMap<>();
    /** The clocks of inherited logs, while they have recent jumps. */
    private final Map<String, MeshClock> clocks = new HashMap<>();

    private final List<Request> waiting = new ArrayList<>();
    /** Fetches that were answered as complete just now, perhaps by an interest that an outdated one is about to replace. */
    private final Deque<Request> completed = new ArrayDeque<>();

    private final OriginLog own;
    private Consumer<StoredGap> onStoredGap = gap -> {};

    /** Creates a store that asks {@code isRouted} whether this node passes the messages of filters to a peer, or to its own subscriptions. */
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
        boolean isOwn = fetch.getOrigin().equals(peers.self().value());
        OriginLog log = isOwn ? own : inherited.get(fetch.getOrigin());
        long head = clock.next();
        Page page = log == null
                ? new Page(List.of(), head, head, true)
                : log.read(byAge(fetch, clocks.get(fetch.getOrigin())), head, isLive);
        if (isOwn && fetch.getStored() && page.evictedThrough() > fetch.getAfter()) {
            onStoredGap.accept(new StoredGap(fetch.getFiltersList(), fetch.getAfter(), page.evictedThrough()));
        }
        return page;
    }

    void onStoredGap(Consumer<StoredGap> action) {
        onStoredGap = action;
    }

    /** Makes a fetch with an age begin at the reading that the clock of its origin had then. That clock may be null. */
    private static Fetch byAge(Fetch fetch, MeshClock ofOrigin) {
        return fetch.getAgeNs() <= 0 || ofOrigin == null
                ? fetch
                : fetch.toBuilder()
                        .setAfter(Math.min(fetch.getAfter(), ofOrigin.ago(fetch.getAgeNs())))
                        .build();
    }

    void onFetch(NodeId from, Fetch asked) {
        Fetch fetch = byAge(asked, asked.getOrigin().equals(peers.self().value()) ? clock : null).toBuilder()
                .setMaxBytes(Math.min(MAX_PAGE_BYTES, asked.getMaxBytes()))
                .build();
        Request request = new Request(from, fetch, clock.nowNs() + INTEREST_WAIT_NS);
        if (!answer(request, waiting.size() >= MAX_WAITING)) {
            waiting.add(request);
        }
    }

    private boolean isRouted(Request request) {
        List<String> filters = request.fetch().getFiltersList();
        return isRouted.test(request.from(), filters)
                && (!request.fetch().getStored() || isRouted.test(request.from(), StoredFilter.marksOf(filters)));
    }

    private boolean answer(Request request, boolean isDue) {
        boolean isOwn = request.fetch().getOrigin().equals(peers.self().value());
        boolean isLive = !isOwn || isRouted(request);
        if (isLive || isDue) {
            Page page = read(request.fetch(), isLive);
            Wire.Page.Builder answer = Wire.Page.newBuilder()
                    .setId(request.fetch().getId())
                    .addAllMessages(PackedCodec.encode(page.messages(), clock.nowNs()))
                    .setThrough(page.through())
                    .setEvictedThrough(page.evictedThrough())
                    .setComplete(page.isComplete())
                    .setJumped(isOwn && clock.hasJumpedSince(request.fetch().getAfter()));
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
        Set<String> unrouted = new LinkedHashSet<>();
        completed.removeIf(request -> {
            List<String> filters = request.fetch().getFiltersList();
            boolean hasLostRoute = request.from().equals(peer) && !isRouted.test(peer, filters);
            if (hasLostRoute) {
                filters.stream()
                        .filter(filter -> !isRouted.test(peer, List.of(filter)))
                        .forEach(unrouted::add);
            }
            return hasLostRoute;
        });
        if (!unrouted.isEmpty()) {
            reportUnrouted(peer, List.copyOf(unrouted));
        }
        waiting.removeIf(request -> request.from().equals(peer) && answer(request, false));
    }

    /** A hole makes all subscriptions of a node read again, and most filters go because their subscription has ended or moved. */
    private void reportUnrouted(NodeId peer, List<String> filters) {
        if (peers.isOfPreviousRelease(peer)) {
            peers.send(peer, Note.newBuilder().setHole(true));
            return;
        }
        for (List<String> part : Parts.of(filters, String::length, MAX_PAGE_BYTES / 4)) {
            peers.send(
                    peer,
                    Note.newBuilder().setUnrouted(Wire.Unrouted.newBuilder().addAllFilters(part)));
        }
    }

    /** Whether a subscription of this node has one of some filters. */
    boolean isAnyWanted(List<String> filters) {
        return filters.stream().anyMatch(filter -> isRouted.test(peers.self(), List.of(filter)));
    }

    /** Answers the fetches that have waited long enough; returns whether others wait. */
    boolean answerDue() {
        waiting.removeIf(request -> request.untilNs() - clock.nowNs() <= 0 && answer(request, true));
        return !waiting.isEmpty();
    }

    /** Applies the limits of age and size. The logs of origins that {@code keepsAge} accepts lose nothing by age. */
    void trim(ReplayLimits limits, Predicate<String> keepsAge) {
        completed.removeIf(request -> request.untilNs() - clock.nowNs() <= 0);
        clocks.values().removeIf(ofOrigin -> ofOrigin.jumps(limits.logAgeNs()).isEmpty());
        if (!keepsAge.test(peers.self().value())) {
            own.removeThrough(agedThrough(peers.self().value(), limits), clock.ago(limits.positionAgeNs()));
        }
        inherited.forEach((origin, log) -> {
            if (!keepsAge.test(origin)) {
                log.removeThrough(agedThrough(origin, limits), clock.ago(limits.positionAgeNs()));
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
    private long agedThrough(String origin, ReplayLimits limits) {
        return clocks.getOrDefault(origin, clock).ago(limits.logAgeNs());
    }

    /** What the next holder of a log needs to tell the age of its messages. */
    List<Jump> jumps(String origin, ReplayLimits limits) {
        MeshClock ofOrigin = clocks.getOrDefault(origin, clock);
        ofOrigin.observe(clock.ago(0));
        return ofOrigin.jumps(limits.logAgeNs()).stream()
                .map(jump -> Jump.newBuilder()
                        .setAgoNs(clock.nowNs() - jump.atNs())
                        .setByNs(jump.byNs())
                        .build())
                .toList();
    }

    /** Takes these from the last holder. */
    void setJumps(String origin, List<Jump> jumps) {
        if (!jumps.isEmpty()) {
            clocks.put(
                    origin,
                    clock.after(jumps.stream()
                            .map(jump -> new MeshClock.Jump(clock.nowNs() - jump.getAgoNs(), jump.getByNs()))
                            .toList()));
        }
    }
}
