package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.mapping.Decision;
import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.Routes;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.client.Message;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Each option of a job on its way through an engine, whose topic or subject {@code options.x} exists. */
final class BridgedJobOptions {
    private BridgedJobOptions() {}

    /** Writes a record with these headers. */
    interface Writer {
        void write(Map<String, String> headers) throws Exception;
    }

    static void check(BridgeFixture bridge, String engine, Writer writer) throws Exception {
        List<ReceivedMessage> first = bridge.messages("first");
        bridge.client.subscribe(Subscribe.to("first").group("first").acknowledged(), job -> {});
        Message job = Message.of("first", "");
        List<Message> all = List.of(
                job.delay(Duration.ofHours(2)),
                job.deliverAt(Instant.now().plus(Duration.ofHours(1))),
                job.dedupId("pay"),
                job.dedupId("pay"),
                job.orderKey("ada"),
                job.orderKey("ada"),
                job.delay(Duration.ofMinutes(30)));
        all.forEach(bridge.client::publish);
        bridge.eventually(() -> assertThat(first).hasSameSizeAs(all));
        // The sink of another mesh has stored them an hour ago.
        SinkMapper sink = new SinkMapper(
                new BridgeSettings.Identity("other", "other", 0),
                MeshIds.UNKNOWN,
                Routes.sink("first", "options.x", 1));
        for (ReceivedMessage message : first) {
            long thenMs = message.publishedAt().minus(Duration.ofHours(1)).toEpochMilli();
            Decision<OutboundRecord> record = sink.map(
                    new MeshMessage(message.id(), "first", message.payload(), "", "", message.headers(), thenMs, ""));
            writer.write(((Decision.Forward<OutboundRecord>) record).value().headers());
        }
        List<ReceivedMessage> audit = bridge.messages("audit");
        bridge.client
                .subscribe(Subscribe.to("work").group("second").acknowledged(), none -> {})
                .closeAsync()
                .toCompletableFuture()
                .join();

        String route =
                "%1$s: {direction: source, engine: %2$s, start: earliest, topics: [{from: options.x, to: %1$s}]}";
        bridge.run(route.formatted("audit", engine), route.formatted("work", engine));

        bridge.awaitConfirmed("work", all.size());
        bridge.eventually(() -> assertThat(audit).hasSameSizeAs(all));
        bridge.eventually(
                () -> assertThat(new JsonObject(bridge.daemon.body("/api/v1/groups/load?group=second")).getMap())
                        .containsAllEntriesOf(Map.of("delayed", 2, "waiting", 4, "blocked", 1)));
    }
}
