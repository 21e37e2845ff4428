package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.nexusd.fuzz.FuzzTarget;
import io.nexusd.junit.daemon.EmbeddedNode;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.slf4j.LoggerFactory;

/**
 * After any messages, a daemon in this JVM answers the next request or has closed the socket, and it logs no error. Each line of an input is
 * a message in two frames, a binary one if it begins with {@code !}.
 */
@LongRun
class WebSocketFuzzTest extends FuzzTarget {
    private static final int LIMIT_S = 50;
    private static final int INPUTS_PER_SOCKET = 50;
    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            // The daemon turns off the log of broken connections.
            if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                    && !event.getLoggerName().endsWith("ConnectionBase")) {
                errors.add(event
                        + (event.getThrowableProxy() == null
                                ? ""
                                : ThrowableProxyUtil.asString(event.getThrowableProxy())));
            }
        }
    };
    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final WebSocketClient client = vertx.createWebSocketClient();
    private final EmbeddedNode node;

    /** Used on the event loop. */
    private WebSocket socket;

    private int inputs;

    WebSocketFuzzTest() throws Exception {
        Path config = Files.createTempFile("nexusd-fuzz", ".yaml");
        config.toFile().deleteOnExit();
        node = new EmbeddedNode(
                "--config", LiveFile.alone(config, 0, 0, 0).write().path().toString());
        log.start();
        ROOT.addAppender(log);
    }

    @AfterEach
    void stop() {
        ROOT.detachAppender(log);
        vertx.close().await();
        node.stop().toCompletableFuture().join();
    }

    @Override
    protected List<byte[]> seeds() {
        return utf8("""
                {"type":"publish","ref":1,"topic":"a/b","payload":"x","headers":{"k":"v"},"ttl_ms":5}
                {"type":"publish","ref":{"a":[1.5]},"topic":"a","payload_follows":true}
                !bytes
                {"type":"subscribe","topics":["a/#"],"ack_mode":"explicit","group":"g","payload":"base64"}
                {"type":"resume","topics":["b"],"last_event_id":"s/k3.4/m"}
                {"type":"ack","subscription_id":"s","delivery_ids":[1]}
                {"type":"unsubscribe","subscription_id":"s"}
                null
                """.split("(?<=\n)", -1));
    }

    @Override
    protected void check(byte[] input) throws Exception {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        loop.runOnContext(v ->
                open().onSuccess(opened -> send(opened, input, answered)).onFailure(answered::completeExceptionally));
        answered.get(LIMIT_S, TimeUnit.SECONDS);
        assertThat(errors).isEmpty();
    }

    private Future<WebSocket> open() {
        inputs++;
        if (socket != null && !socket.isClosed()) {
            if (inputs % INPUTS_PER_SOCKET != 0) {
                return Future.succeededFuture(socket);
            }
            socket.close();
        }
        return client.connect(new WebSocketConnectOptions()
                .setHost("127.0.0.1")
                .setPort(node.appPort())
                .setURI("/v1/ws")
                .setAllowOriginHeader(false));
    }

    private void send(WebSocket opened, byte[] input, CompletableFuture<Void> answered) {
        socket = opened;
        String ref = "last-" + inputs;
        socket.closeHandler(v -> answered.complete(null)).textMessageHandler(text -> {
            if (text.contains(ref)) {
                answered.complete(null);
            }
        });
        new String(input, StandardCharsets.ISO_8859_1).lines().forEach(line -> {
            socket.writeFrame(
                    line.startsWith("!")
                            ? WebSocketFrame.binaryFrame(Buffer.buffer("!"), false)
                            : WebSocketFrame.textFrame(" ", false));
            socket.writeFrame(WebSocketFrame.continuationFrame(Buffer.buffer(line, "ISO-8859-1"), true));
        });
        // The first one is refused if a payload is expected. The second one passes the event loop of the sessions.
        socket.writeTextMessage("{}");
        socket.writeTextMessage(new JsonObject()
                .put("type", "unsubscribe")
                .put("subscription_id", "none")
                .put("ref", ref)
                .encode());
    }
}
