package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.State;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The membership tables of all nodes, and where they differ from a whole mesh, in which every node knows every other and has a link to
 * each of its neighbours.
 *
 * @param nodes every node that any node knows, by name
 * @param views the tables, that of the reporting node first
 */
public record MeshReport(List<NodeIdentity> nodes, List<MeshView> views, List<Problem> problems) {
    /** Why there is no table of a node that only others know. */
    private static final String NOT_KNOWN_HERE = "this node does not know it";

    /** The kinds of problems, of which a pair of nodes has one at most. */
    public enum Kind {
        /** There is no table of the node. */
        NO_RESPONSE("did not respond: "),
        UNKNOWN("does not know "),
        SUSPECTED("no longer hears "),
        NO_LINK("has no link to "),
        /** A partial table has another number of members than that of the reporting node. */
        MEMBERS_DIFFER("knows ");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /**
     * A difference from a whole mesh.
     *
     * @param to the node that {@code from} sees so; empty for {@link Kind#NO_RESPONSE} and {@link Kind#MEMBERS_DIFFER}
     * @param text a sentence for operators
     */
    public record Problem(Kind kind, NodeId from, Optional<NodeId> to, String text) {}

    public MeshReport {
        nodes = List.copyOf(nodes);
        views = List.copyOf(views);
        problems = List.copyOf(problems);
    }

    /** Whether the reporting node has lasting links to some members only, or the other tables are partial. */
    public boolean isSparse() {
        return views.stream().anyMatch(MeshView::isPartial)
                || !views.get(0).peers().stream().allMatch(PeerView::neighbour);
    }

    /** Compares tables, of which the first is that of the reporting node. */
    public static MeshReport of(List<MeshView> tables) {
        Map<NodeId, NodeIdentity> known = new LinkedHashMap<>();
        tables.forEach(view -> known.putIfAbsent(view.node().id(), view.node()));
        List<MeshView> views = new ArrayList<>(tables);
        for (MeshView view : tables) {
            for (PeerView peer : view.peers()) {
                if (known.putIfAbsent(peer.peer().id(), peer.peer()) == null) {
                    views.add(MeshView.failed(peer.peer(), NOT_KNOWN_HERE));
                }
            }
        }
        List<NodeIdentity> nodes = known.values().stream()
                .sorted(Comparator.comparing(NodeIdentity::name)
                        .thenComparing(node -> node.mesh().toString())
                        .thenComparing(node -> node.id().value()))
                .toList();
        List<Problem> problems = new ArrayList<>();
        views.forEach(view -> addProblems(view, tables.get(0), nodes, problems));
        return new MeshReport(nodes, views, problems);
    }

    private static void addProblems(MeshView view, MeshView own, List<NodeIdentity> nodes, List<Problem> problems) {
        NodeId from = view.node().id();
        String name = label(view.node());
        if (!view.problem().isEmpty()) {
            problems.add(new Problem(
                    Kind.NO_RESPONSE, from, Optional.empty(), name + " " + Kind.NO_RESPONSE.text + view.problem()));
            return;
        }
        Map<NodeId, PeerView> peers = new HashMap<>();
        view.peers().forEach(peer -> peers.put(peer.peer().id(), peer));
        int members = view.members().orElse(own.peers().size());
        if (view.isPartial() && members != own.peers().size()) {
            String text = name + " " + Kind.MEMBERS_DIFFER.text + members + " other nodes, " + label(own.node())
                    + " knows " + own.peers().size();
            problems.add(new Problem(Kind.MEMBERS_DIFFER, from, Optional.empty(), text));
        }
        List<NodeIdentity> judged =
                view.isPartial() ? view.peers().stream().map(PeerView::peer).toList() : nodes;
        for (NodeIdentity node : judged) {
            if (!node.id().equals(from)) {
                problem(peers.get(node.id()))
                        .ifPresent(kind -> problems.add(
                                new Problem(kind, from, Optional.of(node.id()), name + " " + kind.text + label(node))));
            }
        }
    }

    private static Optional<Kind> problem(PeerView peer) {
        if (peer == null) {
            return Optional.of(Kind.UNKNOWN);
        }
        if (peer.state() == State.SUSPECTED) {
            return Optional.of(Kind.SUSPECTED);
        }
        return peer.linked() || !peer.neighbour() ? Optional.empty() : Optional.of(Kind.NO_LINK);
    }

    private static String label(NodeIdentity node) {
        return node.name().isEmpty() ? node.mesh().toString() : node.name();
    }
}
