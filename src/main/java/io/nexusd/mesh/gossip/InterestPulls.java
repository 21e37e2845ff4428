package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.GossipFrame.InterestChange;
import io.nexusd.proto.mesh.GossipFrame.InterestPage;
import io.nexusd.proto.mesh.GossipFrame.InterestRequest;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Complete interests, which a node requests in pages from a neighbour that has offered them, and serves to others. The requests in flight
 * bound what waits for a link. A pull that keeps stalling is given up; the next repair offers the interest again. Not thread-safe.
 */
final class InterestPulls {
    private static final int PAGE_BYTES = 8 * 1024;
    private static final int MAX_RUNNING = 64;
    private static final int MAX_EARLY_CHANGES = 64;
    private static final int MAX_SERVED = 256;

    /** About as many as a fetch over a link can carry. */
    private static final int MAX_FILTERS = 2_000_000;

    private static final long STALLED_INTERVALS = 2;
    private static final int MAX_ATTEMPTS = 3;

    /** A complete interest, and the changes that arrived before it. */
    record Pulled(NodeInterest interest, List<InterestChange> changes) {}

    private static final class Pull {
        final List<String> filters = new ArrayList<>();
        final List<InterestChange> early = new ArrayList<>();
        /** The newest revision that was offered, and by whom. */
        long offered;

        NodeId offeredBy;
        /** The node that was asked; null before the first request. */
        NodeId source;

        long pageRevision;
        int next;
        int attempts;
        long requestedAtMs;
    }

    private record Reader(NodeId node, NodeId of) {}

    private final Members members;
    private final RumourQueue queue;
    private final OwnLag lag;
    private final Map<NodeId, Pull> waiting = new LinkedHashMap<>();
    private final Map<NodeId, Pull> running = new LinkedHashMap<>();
    /** The revision that each reader has begun with, so that an interest that keeps changing is read to its end. */
    private final Map<Reader, NodeInterest> served = new BoundedMap<>(MAX_SERVED);

    InterestPulls(Members members, RumourQueue queue, OwnLag lag) {
        this.members = members;
        this.queue = queue;
        this.lag = lag;
    }

    /** A node holds a revision of the interest of a member that this node lacks. */
    void offered(NodeId by, NodeId id, long revision) {
        Pull pull = pull(id);
        if (revision >= pull.offered) {
            pull.offered = revision;
            pull.offeredBy = by;
        }
    }

    /** Keeps a change that does not follow the stored revision. Its sender holds the result. */
    void offered(NodeId by, InterestChange change) {
        Pull pull = pull(new NodeId(change.getInstanceUuid()));
        if (change.getRevision() > pull.offered && pull.early.size() < MAX_EARLY_CHANGES) {
            pull.early.add(change);
        }
        offered(by, new NodeId(change.getInstanceUuid()), change.getRevision());
    }

    private Pull pull(NodeId id) {
        Pull pull = running.get(id);
        return pull != null ? pull : waiting.computeIfAbsent(id, key -> new Pull());
    }

    /** Starts as many of the waiting pulls as may run. */
    void request() {
        Iterator<Map.Entry<NodeId, Pull>> next = waiting.entrySet().iterator();
        while (running.size() < MAX_RUNNING && next.hasNext()) {
            Map.Entry<NodeId, Pull> entry = next.next();
            NodeId id = entry.getKey();
            Pull pull = entry.getValue();
            next.remove();
            RemoteMember member = members.get(id);
            if (member != null && member.interestRevision() < pull.offered && members.contains(pull.offeredBy)) {
                pull.source = pull.offeredBy;
                running.put(id, pull);
                requestPage(id, pull, 0);
            }
        }
    }

    private void requestPage(NodeId id, Pull pull, int from) {
        pull.next = from;
        pull.requestedAtMs = lag.awakeMs();
        InterestRequest.Builder interestRequest =
                InterestRequest.newBuilder().setInstanceUuid(id.value()).setFrom(from);
        queue.tell(
                pull.source,
                Rumour.newBuilder().setInterestRequest(interestRequest).build());
    }

    /** Returns the interest of which this is the last page. */
    Optional<Pulled> onPage(NodeId from, InterestPage page) {
        NodeId id = new NodeId(page.getInstanceUuid());
        Pull pull = running.get(id);
        if (pull == null || !pull.source.equals(from) || (page.getFrom() != pull.next && page.getFrom() != 0)) {
            return Optional.empty();
        }
        if (page.getFrom() == 0) {
            pull.filters.clear();
            pull.pageRevision = page.getRevision();
        }
        if (!continues(pull, page)) {
            running.remove(id);
            return Optional.empty();
        }
        pull.filters.addAll(page.getFiltersList());
        if (page.getNext() != 0) {
            requestPage(id, pull, page.getNext());
            return Optional.empty();
        }
        running.remove(id);
        if (pull.offered > page.getRevision()) {
            offered(pull.offeredBy, id, pull.offered);
        }
        return Optional.of(
                new Pulled(new NodeInterest(id, pull.filters, page.getHash(), page.getRevision()), pull.early));
    }

    private static boolean continues(Pull pull, InterestPage page) {
        boolean isOrdered = pull.filters.isEmpty()
                || page.getFiltersList().isEmpty()
                || Utf8Order.INSTANCE.compare(
                                pull.filters.get(pull.filters.size() - 1),
                                page.getFiltersList().get(0))
                        < 0;
        return isOrdered
                && page.getRevision() == pull.pageRevision
                && (page.getNext() == 0 || page.getNext() > page.getFrom())
                && page.getNext() <= MAX_FILTERS;
    }

    /**
     * Answers a request.
     *
     * @param current the interest as this node holds it now
     */
    void serve(NodeId to, int from, NodeInterest current) {
        Reader reader = new Reader(to, current.id());
        NodeInterest begun = served.remove(reader);
        boolean isContinued =
                begun != null && from > 0 && from < begun.filters().size();
        NodeInterest interest = isContinued ? begun : current;
        List<String> filters = interest.filters();
        int start = isContinued ? from : 0;
        int end = FilterLists.endWithin(filters, start, PAGE_BYTES);
        boolean isLast = end == filters.size();
        if (!isLast) {
            served.put(reader, interest);
        }
        List<String> page = start == 0 && isLast ? filters : filters.subList(start, end);
        InterestPage.Builder interestPage = InterestPage.newBuilder()
                .setInstanceUuid(interest.id().value())
                .setRevision(interest.revision())
                .setHash(interest.topicHash())
                .setFrom(start)
                .setNext(isLast ? 0 : end)
                .addAllFilters(page);
        queue.tell(to, Rumour.newBuilder().setInterestPage(interestPage).build());
    }

    /** Starts the pulls that have stalled again, at the node that made the last offer. */
    void tick(int intervalMs) {
        running.entrySet().removeIf(entry -> {
            Pull pull = entry.getValue();
            boolean isStalled = lag.awakeMs() - pull.requestedAtMs >= STALLED_INTERVALS * intervalMs;
            if (isStalled && ++pull.attempts < MAX_ATTEMPTS) {
                waiting.put(entry.getKey(), pull);
            }
            return isStalled;
        });
    }

    void onRemoved(NodeId id) {
        waiting.remove(id);
        running.remove(id);
        served.keySet()
                .removeIf(reader -> reader.node().equals(id) || reader.of().equals(id));
    }
}
