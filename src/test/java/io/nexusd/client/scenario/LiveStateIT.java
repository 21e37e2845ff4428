package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.client.scenario.ScriptedDaemon.OpenCall;
import io.nexusd.proto.sidecar.AnnounceResponse;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.RetainedChange;
import io.nexusd.proto.sidecar.WatchRetainedRequest;
import io.nexusd.proto.sidecar.WatchRetainedResponse;
import io.nexusd.testkit.LongRun;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In each client, a map says whether it is live, and the end of a map or a present value is reported with its cause. */
@LongRun
class LiveStateIT {
    private static final String PRESENT_ID = "00000000-0000-7000-e000-000000000001";
    private static final long HOUR_MS = 3_600_000;
    private static final long NOW_MS = System.currentTimeMillis();

    private static RetainedChange.Builder current(String topic, String text, String id, long timestampMs) {
        return RetainedChange.newBuilder()
                .setMessage(Message.newBuilder()
                        .setTopic(topic)
                        .setPayload(ByteString.copyFromUtf8(text))
                        .setMessageId(id)
                        .setTimestampMs(timestampMs)
                        .putAllHeaders(id.equals(PRESENT_ID) ? Map.of("nexusd-holder", "instance") : Map.of())
                        .setRetained(true));
    }

    private static WatchRetainedResponse values(String price, long timestampMs) {
        return WatchRetainedResponse.newBuilder()
                .addChanges(current("s/instance", "up", PRESENT_ID, NOW_MS))
                .addChanges(current("s/price", price, price, timestampMs))
                .setCaughtUp(true)
                .build();
    }

    private static void awaitLive(Role watcher, boolean isLive) {
        watcher.application().expect("a map with live=" + isLive, () -> {
            int asked = watcher.events("live").size();
            watcher.application().tell(watcher, "live");
            watcher.awaitEvents("live", asked + 1);
            return watcher.events("live").get(asked).equals(String.valueOf(isLive));
        });
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldSayWhenAMapOrAPresentValueHasStopped(Language language) throws IOException {
        try (ScriptedDaemon behind = new ScriptedDaemon();
                ScriptedDaemon restarted = new ScriptedDaemon();
                Application application = new Application(language)) {
            Role watcher = application.send("watch topic=s/# at=" + behind.address() + "," + restarted.address());
            OpenCall first = behind.awaitCall();
            // Many publishes have put the timestamp ahead of the clock.
            first.write(values("old", NOW_MS + HOUR_MS));
            watcher.awaitEvents("did", 1);
            application.tell(watcher, "follow");
            awaitLive(watcher, true);

            first.end(GrpcStatus.UNAVAILABLE, "this node may lack retained messages");
            OpenCall second = restarted.awaitCall();
            awaitLive(watcher, false);
            assertThat(WatchRetainedRequest.parseFrom(second.request()).getExpectsPresence())
                    .isTrue();

            second.write(values("new", System.currentTimeMillis() + 1000));
            watcher.awaitEvents("change", 5);
            awaitLive(watcher, true);
            assertThat(watcher.events("change"))
                    .containsExactly(
                            "current s/instance up",
                            "current s/price old",
                            "caught_up",
                            "set s/price new",
                            "caught_up");

            second.end(GrpcStatus.PERMISSION_DENIED, "the right to watch is revoked");
            watcher.awaitEvents("ended", 1);
            awaitLive(watcher, false);

            Role holder = application.send("announce topic=s/instance at=" + behind.address());
            OpenCall held = behind.awaitCall();
            held.write(AnnounceResponse.newBuilder().setMessageId(PRESENT_ID).build());
            holder.awaitEvents("did", 1);
            application.tell(holder, "follow");
            // The answer shows that the application has read the earlier command.
            awaitLive(watcher, false);
            held.end(GrpcStatus.PERMISSION_DENIED, "the right to retain is revoked");
            holder.awaitEvents("ended", 1);

            assertThat(watcher.events("ended")).singleElement().asString().contains("the right to watch is revoked");
            assertThat(holder.events("ended")).singleElement().asString().contains("the right to retain is revoked");
        }
    }
}
