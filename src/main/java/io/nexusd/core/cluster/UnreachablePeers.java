package io.nexusd.core.cluster;

import io.nexusd.bus.Membership;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Contacts;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Unreachable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the pairs of nodes that both reach a server but not each other, such as sidecars in namespaces that are closed to each other. Each
 * writes to the other through the server, so a node that has ended is never reported. Does no I/O. Not thread-safe.
 */
public final class UnreachablePeers implements NoteExchange.Protocol {
    /** Several attempts to dial. */
    private static final long DELAY_NS = 2 * NotePeers.PATIENCE_NS;

    private static final long EXPIRY_NS = NotePeers.PATIENCE_NS;
    private static final int REPORT_TICKS = 2;
    private static final int MAX_PEERS = 128;
    private static final int MAX_PAIRS = 64;
    private static final int MAX_FILTERS = 32;

    /** The rest of the router. */
    public interface Node {
        /** Filters that cover what this node has published, each with its last number. */
        Map<String, Long> published();

        List<String> interest();

        /** A node that has been reported for this time cannot send what it has published. */
        void onBlocked(NodeId origin, Map<String, Long> published, long ageNs);

        /** The pairs that this node belongs to or serves have changed. */
        void onPairs(Set<Pair> pairs);
    }

    /** The names of a node, and of a peer to which it has no link. */
    public record Pair(String node, String peer) {}

    /** What the other node of a pair has last stated. */
    public record Report(String name, List<String> interest, boolean isAnswer, long firstNs, long lastNs) {}

    private final NotePeers peers;
    private final Node node;
    private final Map<NodeId, List<NodeId>> contactsByServer = new LinkedHashMap<>();
    private final Map<NodeId, Long> missingSinceNs = new LinkedHashMap<>();
    private final Map<NodeId, Report> reports = new BoundedMap<>(MAX_PEERS);
    private final Map<Pair, Long> seenNs = new HashMap<>();
    private Set<Pair> shown = Set.of();
    private List<NodeId> announced = List.of();
    private long ticks;

    public UnreachablePeers(NotePeers peers, Node node) {
        this.peers = peers;
        this.node = node;
    }

    /** The running nodes to which this one cannot send. */
    public Map<NodeId, Report> blocked() {
        Map<NodeId, Report> blocked = new LinkedHashMap<>(reports);
        blocked.keySet().removeIf(peers::isReachable);
        return blocked;
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasContacts() && mayRelay(from)) {
            contactsByServer.put(from, NodeId.all(note.getContacts().getNodesList()));
        } else if (note.hasUnreachable()) {
            Unreachable report = note.getUnreachable();
            if (!report.getTo().equals(peers.self().value())) {
                forward(from, new NodeId(report.getTo()), report);
            } else if (mayRelay(from) && !report.getFrom().isEmpty()) {
                onReport(new NodeId(report.getFrom()), report);
            }
        }
    }

    private void forward(NodeId from, NodeId to, Unreachable report) {
        if (isServed(from) && isServed(to)) {
            peers.send(
                    to,
                    Note.newBuilder()
                            .setUnreachable(
                                    report.toBuilder().setFrom(from.value()).setFromName(peers.name(from))));
            if (report.getConfirmed() && !report.getAnswer()) {
                onSeen(new Pair(peers.name(from), peers.name(to)));
            }
        }
    }

    /** The first pairs stay, because an alert needs series that last. */
    private void onSeen(Pair pair) {
        if (seenNs.size() < MAX_PAIRS || seenNs.containsKey(pair)) {
            seenNs.put(pair, peers.clock().nowNs());
        }
    }

    /** Whether a member is a server of at least the rank of this node. */
    private boolean mayRelay(NodeId member) {
        return peers.isMember(member)
                && !peers.placement().isSidecar(member)
                && !peers.placement().isBelow(member);
    }

    private boolean isServed(NodeId member) {
        return !peers.placement().isAbove(member) && peers.isReachable(member) && !peers.isDraining(member);
    }

    private void onReport(NodeId other, Unreachable report) {
        long nowNs = peers.clock().nowNs();
        long firstNs = reports.containsKey(other) ? reports.get(other).firstNs() : nowNs;
        reports.put(
                other,
                new Report(
                        report.getFromName(), limited(report.getInterestList()), report.getAnswer(), firstNs, nowNs));
        if (!report.getAnswer()) {
            onSeen(new Pair(report.getFromName(), peers.name(peers.self())));
            node.onBlocked(other, report.getPublishedMap(), nowNs - firstNs);
        }
        if (isOverdue(other)) {
            onSeen(new Pair(peers.name(peers.self()), report.getFromName()));
        }
    }

    private static List<String> limited(List<String> filters) {
        return filters.size() > MAX_FILTERS ? List.of("#") : filters;
    }

    private boolean isOverdue(NodeId other) {
        return missingSinceNs.containsKey(other) && peers.clock().nowNs() - missingSinceNs.get(other) >= DELAY_NS;
    }

    @Override
    public void onReset(NodeId member) {
        if (announced.contains(member)) {
            announceTo(member);
        }
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        contactsByServer.remove(down.id());
    }

    @Override
    public void tick() {
        if (++ticks % REPORT_TICKS != 0) {
            return;
        }
        long nowNs = peers.clock().nowNs();
        reports.values().removeIf(report -> nowNs - report.lastNs() > EXPIRY_NS);
        seenNs.values().removeIf(lastNs -> nowNs - lastNs > EXPIRY_NS);
        if (!peers.placement().isSidecar(peers.self())) {
            announce();
        }
        if (peers.placement().isOutranked() || !peers.isSparse()) {
            findMissing();
            Set<NodeId> due = new LinkedHashSet<>();
            missingSinceNs.keySet().stream()
                    .filter(this::isOverdue)
                    .limit(MAX_PEERS)
                    .forEach(due::add);
            reports.keySet().stream()
                    .filter(other -> !reports.get(other).isAnswer())
                    .forEach(due::add);
            due.forEach(this::report);
        }
        if (!shown.equals(seenNs.keySet())) {
            shown = Set.copyOf(seenNs.keySet());
            node.onPairs(shown);
        }
    }

    /** In a sparse mesh, nodes are members of each other without a link. */
    private void announce() {
        List<NodeId> served = peers.isSparse()
                ? List.of()
                : peers.members().stream().filter(this::isServed).toList();
        if (!served.equals(announced)) {
            announced = served;
            served.forEach(this::announceTo);
        }
    }

    private void announceTo(NodeId member) {
        peers.send(member, Note.newBuilder().setContacts(Contacts.newBuilder().addAllNodes(NodeId.values(announced))));
    }

    private void findMissing() {
        Set<NodeId> missing = new LinkedHashSet<>();
        if (peers.isSparse()) {
            missing.addAll(peers.unreachable());
        } else {
            contactsByServer.values().forEach(missing::addAll);
        }
        missing.removeIf(other -> other.equals(peers.self()) || peers.isReachable(other));
        missingSinceNs.keySet().retainAll(missing);
        for (NodeId other : missing) {
            if (missingSinceNs.putIfAbsent(other, peers.clock().nowNs()) == null && peers.isOnDemand(other)) {
                // A link on demand is dialed again only while something waits for it. The receiver ignores this note.
                peers.send(
                        other,
                        Note.newBuilder()
                                .setUnreachable(Unreachable.newBuilder().setTo(other.value())));
            }
        }
    }

    private void report(NodeId other) {
        Unreachable.Builder report = Unreachable.newBuilder()
                .setTo(other.value())
                .setConfirmed(reports.containsKey(other))
                .setAnswer(!isOverdue(other))
                .putAllPublished(node.published())
                .addAllInterest(limited(node.interest()));
        peers.standby(server -> mayRelay(server)
                        && (peers.isSparse()
                                || contactsByServer
                                        .getOrDefault(server, List.of())
                                        .contains(other)))
                .ifPresent(server -> peers.send(server, Note.newBuilder().setUnreachable(report)));
    }
}
