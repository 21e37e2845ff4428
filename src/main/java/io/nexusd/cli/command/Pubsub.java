package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Layout;
import io.nexusd.cli.render.Table;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetTopicsRequest;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.TopicInterest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on topics, interest and retained messages. */
@Command(
        name = "PUBSUB",
        description = "Subscribed topics and retained messages. Default: TOPICS.",
        subcommands = {Pubsub.Topics.class, Pubsub.NumSub.class, Pubsub.Retained.class})
final class Pubsub implements CommandGroup {
    @Override
    public String defaultCommand() {
        return "TOPICS";
    }

    /** Lists the topic filters of all subscriptions. */
    @Command(
            name = "TOPICS",
            description = "Lists the subscribed filters with the number of local subscriptions and of peers for each.")
    static final class Topics extends Subcommand {
        @Override
        void run() {
            Layout<TopicInterest> layout = new Layout<TopicInterest>("Topic").with("retained", Topics::retained);
            Table table;
            try {
                GetTopicsResponse topics =
                        daemon().admin("GetTopics", GetTopicsRequest.getDefaultInstance(), GetTopicsResponse.parser());
                table = layout.table(topics.getTopicsList());
            } catch (CliException e) {
                if (!e.isRefused()) {
                    throw e;
                }
                table = layout.table(List.of());
                for (Map.Entry<String, Integer> count : publicCounts().entrySet()) {
                    table.row(count.getKey(), null, count.getValue(), null, null, null);
                }
                output().note("limited to what every application may read: " + e.getMessage());
            }
            output().table(table);
        }

        private static Cell retained(TopicInterest topic) {
            return topic.hasRetained() ? Cell.of(topic.getRetained(), topic.getRetained() ? "yes" : "no") : null;
        }

        /** Returns subscriptions by filter, which every application may read. */
        private Map<String, Integer> publicCounts() {
            var request = io.nexusd.proto.sidecar.GetTopicsRequest.newBuilder()
                    .setIncludeCounts(true)
                    .build();
            return new TreeMap<>(
                    daemon().sidecar("GetTopics", request, io.nexusd.proto.sidecar.GetTopicsResponse.parser())
                            .getTopicsMap());
        }
    }

    /** Counts the receivers of a topic. */
    @Command(name = "NUMSUB", description = "Counts the subscriptions, peers and groups that receive a topic.")
    static final class NumSub extends Subcommand {
        @Parameters(arity = "1..*", paramLabel = "topic", description = "Topics, without wildcards.")
        private List<String> topics;

        @Override
        void run() {
            List<ExplainResponse> responses = topics.stream()
                    .map(topic -> daemon().admin(
                                    "Explain",
                                    ExplainRequest.newBuilder().setTopic(topic).build(),
                                    ExplainResponse.parser()))
                    .toList();
            // The last column is added only if needed, since scripts rely on the others.
            boolean anyWaiting = responses.stream().anyMatch(response -> Explain.waiting(response) > 0);
            Table table = anyWaiting
                    ? new Table("topic", "subscriptions", "peers", "groups", "waiting")
                    : new Table("topic", "subscriptions", "peers", "groups");
            for (int i = 0; i < responses.size(); i++) {
                ExplainResponse response = responses.get(i);
                int waiting = Explain.waiting(response);
                int subscriptions = response.getSubscriptionsCount() - waiting;
                if (anyWaiting) {
                    table.row(
                            topics.get(i), subscriptions, response.getPeersCount(), response.getGroupsCount(), waiting);
                } else {
                    table.row(topics.get(i), subscriptions, response.getPeersCount(), response.getGroupsCount());
                }
            }
            output().table(table);
        }
    }

    /** Lists retained messages. */
    @Command(name = "RETAINED", description = "Lists retained messages.")
    static final class Retained extends Subcommand {
        @Parameters(
                arity = "0..1",
                defaultValue = "",
                paramLabel = "filter",
                description = "Only messages on matching topics.")
        private String filter;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of messages. Default: 1000.")
        private int limit;

        @Override
        void run() {
            GetRetainedRequest request = GetRetainedRequest.newBuilder()
                    .setFilter(filter)
                    .setLimit(limit)
                    .build();
            GetRetainedResponse retained = daemon().admin("GetRetained", request, GetRetainedResponse.parser());
            output().rows(new Layout<>("Retained"), retained.getMessagesList());
            if (retained.getMore()) {
                output().note("more messages exist; see --limit");
            }
        }
    }
}
