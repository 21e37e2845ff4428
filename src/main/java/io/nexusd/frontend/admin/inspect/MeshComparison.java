package io.nexusd.frontend.admin.inspect;

import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.View;
import io.nexusd.proto.views.MeshReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares the membership tables of all nodes. A pair of nodes has one problem at most. */
public final class MeshComparison {
    private static final Comparator<View> BY_NAME =
            Comparator.comparing(View::getName).thenComparing(View::getEndpoint).thenComparing(View::getInstanceUuid);

    private final MeshReport.Builder report = MeshReport.newBuilder();

    private MeshComparison() {}

    /** Compares tables, of which the first is that of the reporting node. */
    public static MeshReport of(List<View> tables) {
        return new MeshComparison().compare(tables, tables.get(0));
    }

    private MeshReport compare(List<View> tables, View own) {
        Map<String, View> known = new LinkedHashMap<>();
        tables.forEach(view -> known.putIfAbsent(view.getInstanceUuid(), view));
        for (View view : tables) {
            for (Peer peer : view.getPeersList()) {
                known.computeIfAbsent(
                        peer.getInstanceUuid(), id -> MemberViews.failed(peer, "this node does not know it"));
            }
        }
        List<View> nodes = known.values().stream().sorted(BY_NAME).toList();
        List<Peer> all = nodes.stream().map(View::getNode).toList();
        for (View view : known.values()) {
            if (view.getProblem().isEmpty()) {
                report.addViews(view);
                judge(view, own, view.getPartial() ? view.getPeersList() : all);
            } else {
                add("no_response", view, "", "did not respond: " + view.getProblem());
            }
        }
        return report.setAtMs(System.currentTimeMillis())
                .setSelf(own.getInstanceUuid())
                .setWhole(report.getProblemsCount() == 0)
                .setSparse(tables.stream().anyMatch(View::getPartial)
                        || own.getPeersList().stream().anyMatch(Peer::getOnDemand))
                .addAllNodes(nodes)
                .build();
    }

    private void judge(View view, View own, List<Peer> expected) {
        if (view.getPartial() && view.hasMembers() && view.getMembers() != own.getPeersCount()) {
            String here = label(own.getNode()) + " knows " + own.getPeersCount();
            add("members_differ", view, "", "knows " + view.getMembers() + " other nodes, " + here);
        }
        Map<String, Peer> peers = new HashMap<>();
        view.getPeersList().forEach(peer -> peers.put(peer.getInstanceUuid(), peer));
        for (Peer node : expected) {
            String id = node.getInstanceUuid();
            if (id.equals(view.getInstanceUuid())) {
                continue;
            }
            Peer peer = peers.get(id);
            if (peer == null) {
                add("unknown", view, id, "does not know " + label(node));
            } else if (peer.getState().equals(MemberViews.SUSPECTED)) {
                add("suspected", view, id, "no longer hears " + label(node));
            } else if (!peer.getLinked() && !peer.getOnDemand()) {
                add("no_link", view, id, "has no link to " + label(node));
            }
        }
    }

    private void add(String kind, View from, String to, String text) {
        report.addProblemsBuilder()
                .setKind(kind)
                .setFrom(from.getInstanceUuid())
                .setTo(to)
                .setText(label(from.getNode()) + " " + text);
    }

    private static String label(Peer node) {
        return node.getName().isEmpty() ? node.getEndpoint() : node.getName();
    }
}
