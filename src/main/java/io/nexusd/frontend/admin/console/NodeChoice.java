package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.views.TrafficQuestion;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes whose traffic a request asks for.
 *
 * @param name the name of one node; empty for all nodes
 */
record NodeChoice(String name, TrafficQuestion question) {
    /** The value of the parameter {@code node} that chooses all nodes. */
    static final String ALL = "*";

    /** Of the answer of one node. */
    static final int MAX_BYTES = 256 * 1024;

    /** The nodes share this, but each gets enough for a few entries. */
    private static final int ALL_BYTES = 2 * 1024 * 1024;

    private static final int MIN_BYTES = 2048;

    /** Finds the nodes for a name, an instance UUID, or {@link #ALL}. Fails with status 404 for an unknown node. */
    static Future<NodeChoice> of(Bus bus, String wanted) {
        return bus.request(Membership.PEERS).map(members -> {
            if (wanted.equals(ALL)) {
                int share = Math.max(MIN_BYTES, ALL_BYTES / (members.peers().size() + 1));
                return new NodeChoice(
                        "",
                        TrafficQuestion.newBuilder()
                                .setMaxBytes(Math.min(share, MAX_BYTES))
                                .build());
            }
            NodeIdentity node = Stream.concat(
                            Stream.of(members.self()), members.peers().stream().map(PeerView::peer))
                    .filter(one -> one.name().equals(wanted) || one.id().value().equals(wanted))
                    .findFirst()
                    .orElseThrow(() -> new ApiException(
                            404,
                            "node is '" + SafeText.excerpt(wanted)
                                    + "'; it must be the name or id of a member, or * for all"));
            return new NodeChoice(
                    node.name(),
                    TrafficQuestion.newBuilder()
                            .setNode(node.id().value())
                            .setMaxBytes(MAX_BYTES)
                            .build());
        });
    }

    /** Whether a node is among those that a question chooses. */
    static boolean includes(TrafficQuestion question, GetInfoResponse node) {
        return question.getNode().isEmpty() || question.getNode().equals(node.getInstanceUuid());
    }

    /** The chosen ones among the names of some nodes. */
    List<String> among(List<String> names) {
        return names.stream().filter(one -> name.isEmpty() || one.equals(name)).toList();
    }
}
