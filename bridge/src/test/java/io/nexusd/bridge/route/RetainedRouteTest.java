package io.nexusd.bridge.route;

import static io.nexusd.bridge.route.ScriptedDaemon.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.RestoreRequest;
import io.nexusd.proto.sidecar.RestoreResponse;
import io.nexusd.proto.sidecar.RetainedVersion;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A retained route whose write on one topic is delayed, while another program writes the same key. */
class RetainedRouteTest {
    private static final String TOPIC = "a/door";
    private static final int FRAME_HEADER = 5;

    private final ScriptedDaemon daemon = new ScriptedDaemon(this::serve);
    private final List<InboundRecord> records = new CopyOnWriteArrayList<>();
    private final AtomicInteger failedWrites = new AtomicInteger();
    private volatile boolean isWritable = true;
    private volatile boolean isReadable = true;
    /** A write is stored when this completes. */
    private volatile CompletableFuture<Void> transit = CompletableFuture.completedFuture(null);

    private volatile Message retained;
    private HttpServerResponse subscriber;
    private Route route;

    private final Engine engine = new Engine() {
        @Override
        public Sink openSink(RouteSettings settings) {
            return new Sink() {
                @Override
                public CompletionStage<?> write(OutboundRecord record) {
                    if (!isWritable) {
                        failedWrites.incrementAndGet();
                        return CompletableFuture.failedFuture(new EngineException("connection lost"));
                    }
                    byte[] payload = record.payload() == null ? new byte[0] : record.payload();
                    return transit.thenRun(() -> store(payload, record.headers(), record.timestampMs()));
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Table openTable(RouteSettings settings) {
            return new Table() {
                private int next;

                @Override
                public List<InboundRecord> poll() throws EngineException {
                    if (!isReadable) {
                        throw new EngineException("connection lost");
                    }
                    List<InboundRecord> found = records.stream().skip(next).toList();
                    next += found.size();
                    return found;
                }

                @Override
                public boolean isLoaded() {
                    return true;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Source openSource(RouteSettings settings, SourceGroups groups) {
            throw new AssertionError("this route has no source");
        }

        @Override
        public String placement(OutboundRecord record) {
            return "";
        }
    };

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        route = daemon.startRoute("retained", engine, directory);
        until(() -> route.status().phase() == Phase.RUNNING);
    }

    @AfterEach
    void stop() {
        daemon.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", ""})
    void shouldWriteARecordAgainThatAWriteInTransitHasOverwritten(String value) {
        transit = new CompletableFuture<>();
        publishOld();
        until(() -> transit.getNumberOfDependents() > 0);
        store(value.getBytes(StandardCharsets.UTF_8), Map.of(), 2000);
        until(() -> retained.getTimestampMs() == 2000);
        transit.complete(null);
        until(() -> values().equals(List.of(value, "old", value)));
    }

    @Test
    void shouldNotRepeatAWriteOverARecordThatCameDuringAnOutage() {
        isWritable = false;
        isReadable = false;
        publishOld();
        until(() -> failedWrites.get() > 0);
        store("new".getBytes(StandardCharsets.UTF_8), Map.of(), 2000);
        isWritable = true;
        isReadable = true;
        until(() -> retained.getTimestampMs() == 2000 && route.status().ledger().inFlight() == 0);
        assertThat(values()).containsExactly("new");
        assertThat(route.status().ledger().unaccounted()).isZero();
    }

    @Test
    void shouldRepeatAWriteThatNothingHasReplaced() {
        isWritable = false;
        isReadable = false;
        publishOld();
        until(() -> failedWrites.get() > 0);
        isWritable = true;
        isReadable = true;
        until(() -> values().contains("old") && route.status().phase() == Phase.RUNNING);
    }

    private void store(byte[] payload, Map<String, String> headers, long timestampMs) {
        records.add(new InboundRecord("b", "0", records.size(), TOPIC, payload, headers, timestampMs));
    }

    private List<String> values() {
        return records.stream()
                .map(record -> new String(record.payload(), StandardCharsets.UTF_8))
                .toList();
    }

    private void publishOld() {
        retain(Message.newBuilder()
                .setTopic(TOPIC)
                .setMessageId("old")
                .setTimestampMs(1000)
                .setPayload(ByteString.copyFromUtf8("old"))
                .build());
    }

    /** Keeps the newest version, as a daemon does, and returns it. */
    private synchronized RetainedVersion retain(Message message) {
        if (retained == null || message.getTimestampMs() > retained.getTimestampMs()) {
            retained = message.toBuilder().setRetained(true).build();
            subscriber.write(GrpcFrames.frame(
                    MessageEvent.newBuilder().setMessage(retained).build()));
        }
        return RetainedVersion.newBuilder()
                .setTimestampMs(retained.getTimestampMs())
                .setMessageId(retained.getMessageId())
                .setCleared(retained.getPayload().isEmpty())
                .build();
    }

    private synchronized void serve(HttpServerRequest call) {
        HttpServerResponse out =
                call.response().putHeader("content-type", "application/grpc").putTrailer("grpc-status", "0");
        if (call.path().endsWith("/RestoreRetained")) {
            call.body().onSuccess(request -> out.end(GrpcFrames.frame(restore(request))));
        } else if (call.path().endsWith("/Subscribe")) {
            subscriber = out;
            ScriptedDaemon.confirmSubscription(out);
            if (retained != null && !retained.getPayload().isEmpty()) {
                out.write(GrpcFrames.frame(
                        MessageEvent.newBuilder().setRetainedMessage(retained).build()));
            }
        } else {
            out.putTrailer("grpc-status", "12").end();
        }
    }

    private RestoreResponse restore(Buffer frame) {
        try {
            RestoreRequest request = RestoreRequest.parseFrom(frame.getBytes(FRAME_HEADER, frame.length()));
            request.getMessagesList().forEach(this::retain);
            return RestoreResponse.newBuilder()
                    .addAllVersions(
                            request.getMessagesList().stream().map(this::retain).toList())
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
