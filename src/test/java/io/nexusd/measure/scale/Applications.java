package io.nexusd.measure.scale;

import io.nexusd.codec.MessageSlice;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.UnaryCalls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Many applications in this process, with connections and calls on one event loop. The main thread waits for results. */
final class Applications implements AutoCloseable {

    /** The number of connections or subscriptions that are opened at a time. */
    static final int AT_A_TIME = 64;

    private static final String SERVICE = "/nexusd.sidecar.SidecarService/";
    private static final int MAX_MESSAGE_BYTES = 64 * 1024 * 1024;
    private static final int CALL_TIMEOUT_MS = 60_000;
    private static final int CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;

    private final Vertx vertx;
    private final Context loop;
    private final HttpClientAgent client;

    /** A connection to a daemon. */
    record Connection(HttpClientConnection http, Endpoint daemon) {}

    /** Creates applications for daemons on this machine. */
    Applications() {
        this(Transport.NIO);
    }

    /** Creates applications that use the given transport. */
    Applications(Transport transport) {
        vertx = Vertx.builder().withTransport(transport).build();
        loop = vertx.getOrCreateContext();
        client = vertx.createHttpClient(new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setInitialSettings(new Http2Settings().setInitialWindowSize(1024 * 1024))
                .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES));
    }

    Future<Connection> connect(Endpoint daemon) {
        return onLoop(() -> client.connect(
                        new HttpConnectOptions().setHost(daemon.host()).setPort(daemon.port()))
                .map(http -> new Connection(http, daemon)));
    }

    /** Opens connections, to which daemons the function says, and waits for them. */
    List<Connection> connectAll(int count, IntFunction<Endpoint> daemon) {
        return Waiting.await("connecting", forEach(count, AT_A_TIME, i -> connect(daemon.apply(i))));
    }

    /** Opens a connection, and waits for it. */
    Connection connected(Endpoint daemon) {
        return Waiting.await("connecting", connect(daemon));
    }

    /**
     * Subscribes; completes when the daemon has responded.
     *
     * @param onEvents receives the events of each read after the response
     */
    Future<ClientCall> subscribe(
            Connection connection, List<String> filters, boolean batches, Consumer<List<MessageSlice>> onEvents) {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .addAllTopics(filters)
                .setClientId("nexusd-scale")
                .setAcceptBatches(batches)
                .build();
        return call(connection, "Subscribe").compose(call -> {
            Promise<ClientCall> subscribed = Promise.promise();
            call.onMessages(events -> {
                boolean first = subscribed.tryComplete(call);
                List<MessageSlice> rest = first ? events.subList(1, events.size()) : events;
                if (!rest.isEmpty()) {
                    onEvents.accept(rest);
                }
            });
            call.onEnd((status, text) -> subscribed.tryFail("a subscription ended: " + status + " " + text));
            call.write(GrpcFrames.frame(request));
            call.halfClose();
            return subscribed.future();
        });
    }

    /** Opens a call. Its handlers must be set in the callback of the returned future. */
    Future<ClientCall> call(Connection connection, String method) {
        return onLoop(
                () -> ClientCall.open(connection.http(), connection.daemon(), SERVICE + method, MAX_MESSAGE_BYTES));
    }

    /** Publishes an empty message; returns the number of receiving local subscriptions and nodes. */
    Future<Integer> publish(Connection connection, String topic) {
        return publish(connection, PublishRequest.newBuilder().setTopic(topic).build());
    }

    /** Publishes a message; returns the number of receivers. */
    Future<Integer> publish(Connection connection, PublishRequest request) {
        return unary(connection, "Publish", request).map(bytes -> {
            return bytes.parsed(PublishResponse.parser()).getSubscriberCount();
        });
    }

    /** True if the daemon knows exactly the given number of other nodes, all alive. */
    Future<Boolean> seesAlive(Connection connection, int others) {
        return unary(connection, "GetPeers", GetPeersRequest.getDefaultInstance())
                .map(bytes -> {
                    List<PeerInfo> peers =
                            bytes.parsed(GetPeersResponse.parser()).getPeersList();
                    return peers.size() == others
                            && peers.stream().allMatch(peer -> peer.getStatus().equals("alive"));
                });
    }

    /** Publishes on the topic until there is a receiver. */
    Future<Void> untilWanted(Connection connection, String topic) {
        return publish(connection, topic)
                .compose(receivers -> receivers > 0
                        ? Future.succeededFuture()
                        : vertx.timer(1, TimeUnit.MILLISECONDS).compose(v -> untilWanted(connection, topic)));
    }

    /** Runs an operation for 0 to count - 1, with limited concurrency; the results are in order. */
    <T> Future<List<T>> forEach(int count, int atATime, IntFunction<Future<T>> action) {
        List<T> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            results.add(null);
        }
        int[] next = {0};
        List<Future<Void>> lanes = new ArrayList<>();
        for (int lane = 0; lane < Math.min(count, atATime); lane++) {
            lanes.add(onLoop(() -> lane(next, results, action)));
        }
        return Future.all(lanes).map(all -> results);
    }

    private <T> Future<Void> lane(int[] next, List<T> results, IntFunction<Future<T>> action) {
        int index = next[0]++;
        if (index >= results.size()) {
            return Future.succeededFuture();
        }
        return action.apply(index).compose(result -> {
            results.set(index, result);
            return lane(next, results, action);
        });
    }

    /** Completes when the condition holds, which is checked on the event loop. */
    Future<Void> until(Supplier<Boolean> condition) {
        Promise<Void> holds = Promise.promise();
        loop.runOnContext(v -> look(condition, holds));
        return holds.future();
    }

    private void look(Supplier<Boolean> condition, Promise<Void> holds) {
        try {
            if (condition.get()) {
                holds.complete();
            } else {
                vertx.setTimer(1, timer -> look(condition, holds));
            }
        } catch (IllegalStateException e) {
            holds.fail(e);
        }
    }

    /** Runs an action on the event loop. */
    <T> Future<T> onLoop(Supplier<Future<T>> action) {
        if (Vertx.currentContext() == loop) {
            return action.get();
        }
        Promise<T> done = Promise.promise();
        loop.runOnContext(v -> action.get().onComplete(done));
        return done.future();
    }

    private Future<MessageSlice> unary(Connection connection, String method, com.google.protobuf.MessageLite request) {
        return onLoop(() -> new UnaryCalls(connection.http(), connection.daemon(), MAX_MESSAGE_BYTES)
                .call(SERVICE + method, request, CALL_TIMEOUT_MS));
    }

    @Override
    public void close() {
        Waiting.await("closing the applications", vertx.close());
    }
}
