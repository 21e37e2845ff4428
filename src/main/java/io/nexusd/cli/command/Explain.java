package io.nexusd.cli.command;

import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.ExplainedGroup;
import io.nexusd.proto.admin.ExplainedPeer;
import io.nexusd.proto.admin.ExplainedSubscription;
import io.nexusd.proto.admin.RetainedInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the receivers of a message on a topic, and the reason for each. */
@Command(name = "EXPLAIN", description = "Shows which receivers a message published here now would have, and why.")
final class Explain extends Subcommand {
    @Parameters(paramLabel = "topic", description = "A topic, without wildcards.")
    private String topic;

    @Override
    void run() {
        ExplainResponse response = daemon().admin(
                        "Explain", ExplainRequest.newBuilder().setTopic(topic).build(), ExplainResponse.parser());
        Table table = new Table("kind", "receiver", "why", "filters=by filter");
        response.getSubscriptionsList().stream()
                .sorted(Comparator.comparing(ExplainedSubscription::getSubscriptionId))
                .forEach(one -> table.row(
                        "subscription",
                        one.getSubscriptionId(),
                        one.getState().equals("streaming")
                                ? "subscribed here"
                                : "subscribed here, " + one.getState() + ": queued until it resumes",
                        List.copyOf(one.getFiltersList())));
        response.getPeersList().stream()
                .sorted(Comparator.comparing(ExplainedPeer::getName)
                        .thenComparing(ExplainedPeer::getEndpoint)
                        .thenComparing(ExplainedPeer::getInstanceUuid))
                .forEach(one -> table.row(
                        "peer",
                        one.getName().isEmpty() ? one.getEndpoint() : one.getName(),
                        why(one),
                        List.copyOf(one.getFiltersList())));
        response.getGroupsList().stream()
                .sorted(Comparator.comparing(ExplainedGroup::getGroup).thenComparing(ExplainedGroup::getFilter))
                .forEach(one -> table.row(
                        "group", one.getJobs() ? one.getGroup() : one.getNext(), why(one), List.of(one.getFilter())));
        if (response.hasRetained()) {
            RetainedInfo retained = response.getRetained();
            table.row(
                    "retained",
                    "later subscribers",
                    Text.bytes(retained.getPayloadBytes()) + " of " + Instant.ofEpochMilli(retained.getTimestampMs())
                            + ", " + retained.getMessageId()
                            + (retained.getHolder().isEmpty() ? "" : ", held by " + retained.getHolder()),
                    List.of());
        }
        int waiting = waiting(response);
        int receivers =
                response.getSubscriptionsCount() - waiting + response.getPeersCount() + response.getGroupsCount();
        if (!table.isEmpty() || output().isJson()) {
            output().table(table);
        }
        output().note((receivers == 0 ? "no receivers" : Text.count(receivers, "receiver"))
                + (waiting == 0 ? "" : ", " + waiting + " waiting without a stream")
                + "; with --retain it is sent to " + Text.count(response.getPeersIfRetained(), "peer"));
    }

    /** Returns the number of subscriptions without a stream. */
    static int waiting(ExplainResponse response) {
        return (int) response.getSubscriptionsList().stream()
                .filter(one -> !one.getState().equals("streaming"))
                .count();
    }

    private static String why(ExplainedPeer peer) {
        if (peer.getUnreachable()) {
            return "subscribed there, but unreachable from this node: its subscribers get a gap";
        }
        return peer.getLinked() || peer.getOnDemand()
                ? "subscribed there"
                : "subscribed there, no link: queued until there is one";
    }

    private static String why(ExplainedGroup group) {
        List<String> members = new ArrayList<>();
        if (group.getSubscriptionIdsCount() > 0) {
            members.add(group.getSubscriptionIdsCount() + " here");
        }
        if (group.getNodesCount() > 0) {
            members.add((group.getJobs() && members.isEmpty() ? "on " : "others on ")
                    + String.join(", ", group.getNodesList().stream().sorted().toList()));
        }
        if (group.getJobs()) {
            return members.isEmpty()
                    ? "a job: waits here until the group has a worker"
                    : "a job for the first free worker (" + String.join(", ", members) + ")";
        }
        return "next in group " + group.getGroup() + " (" + String.join(", ", members) + ")"
                + (group.getNextIsLocal() && group.getNodesCount() > 0 ? ": local members have priority" : "");
    }
}
