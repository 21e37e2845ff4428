package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsRequest;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeResponse;
import io.nexusd.sim.world.Host;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A client of the SidecarService that neither reconnects nor resumes by itself. Calls wait for their response, and throw its status. */
public final class GrpcClient {
    private static final Duration FLOOD_INTERVAL = Duration.ofMillis(5);

    private final Simulation sim;
    private final Host host;
    private final SimNode node;
    private final HttpClientAgent http;
    private Optional<String> token = Optional.empty();

    GrpcClient(Simulation sim, Host host, SimNode node) {
        this.sim = sim;
        this.host = host;
        this.node = node;
        http = host.call(() -> Vertx.vertx()
                .createHttpClient(new HttpClientOptions()
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setHttp2ClearTextUpgrade(false)));
    }

    /** Presents a token in the later calls. */
    GrpcClient withToken(String secret) {
        token = Optional.of(secret);
        return this;
    }

    public static PublishRequest.Builder message(String topic, String payload) {
        return PublishRequest.newBuilder().setTopic(topic).setPayload(ByteString.copyFromUtf8(payload));
    }

    /** The options of a subscription that begins when all nodes know it. */
    public static SubscribeRequest.Builder awaiting(String... filters) {
        return SubscribeRequest.newBuilder().addAllTopics(List.of(filters)).setAwaitInterestMs(60_000);
    }

    /** The payloads with which tests count. */
    public static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    public PublishResponse publish(String topic, String payload) {
        return publish(message(topic, payload));
    }

    public PublishResponse publish(PublishRequest.Builder request) {
        return call("Publish", request.build(), PublishResponse.parser());
    }

    public void publishNumbers(String topic, int from, int to) {
        numbers(from, to).forEach(number -> publish(topic, number));
    }

    /** Publishes messages that a stored session wants, while no server of that session is in reach. */
    public void publishUnconfirmed(String topic, List<String> payloads) {
        for (String payload : payloads) {
            assertThatThrownBy(() -> publish(topic, payload)).hasMessageContaining("the message is unconfirmed");
        }
    }

    /** The progress of {@link #flood}. */
    public static final class Flood {
        private GrpcCall<PublishResponse> call;
        private int accepted;

        public int accepted() {
            return accepted;
        }

        public boolean hasEnded() {
            return call.status() != null;
        }
    }

    /** Publishes numbers over one stream at a fixed rate, and returns at once. */
    public Flood flood(String topic, int count, int perSecond) {
        Flood flood = new Flood();
        flood.call = open(
                "PublishStream", PublishResponse.parser(), response -> flood.accepted += response.getSuccess() ? 1 : 0);
        flood(flood.call, topic, 0, count, (int) (perSecond * FLOOD_INTERVAL.toMillis() / 1000));
        return flood;
    }

    private void flood(GrpcCall<?> call, String topic, int from, int count, int step) {
        int to = Math.min(count, from + step);
        call.send(numbers(from, to).stream()
                .map(number -> message(topic, number).build())
                .toList());
        if (to == count) {
            call.halfClose();
        } else if (call.status() == null) {
            sim.after(FLOOD_INTERVAL, () -> flood(call, topic, to, count, step));
        }
    }

    public GrpcSubscription subscribe(String... filters) {
        return subscribe(SubscribeRequest.newBuilder().addAllTopics(List.of(filters)));
    }

    public GrpcSubscription subscribe(SubscribeRequest.Builder request) {
        return trySubscribe(request).awaitInfo();
    }

    /** Returns at once. */
    public GrpcSubscription trySubscribe(SubscribeRequest.Builder request) {
        return new GrpcSubscription(sim, this, "Subscribe", request.build());
    }

    public GrpcSubscription resume(ResumeSubscribeRequest.Builder request) {
        return tryResume(request).awaitInfo();
    }

    /** Returns at once. */
    public GrpcSubscription tryResume(ResumeSubscribeRequest.Builder request) {
        return new GrpcSubscription(sim, this, "ResumeSubscribe", request.build());
    }

    public UnsubscribeResponse unsubscribe(String id) {
        return call(
                "Unsubscribe",
                UnsubscribeRequest.newBuilder().setSubscriptionId(id).build(),
                UnsubscribeResponse.parser());
    }

    public UnsubscribeResponse pause(String id) {
        return call(
                "Unsubscribe",
                UnsubscribeRequest.newBuilder()
                        .setSubscriptionId(id)
                        .setPause(true)
                        .build(),
                UnsubscribeResponse.parser());
    }

    public AckResponse acknowledge(AckRequest.Builder request) {
        return call("Acknowledge", request.build(), AckResponse.parser());
    }

    /** The number of subscriptions of each filter. */
    public Map<String, Integer> topics() {
        return call(
                        "GetTopics",
                        GetTopicsRequest.newBuilder().setIncludeCounts(true).build(),
                        GetTopicsResponse.parser())
                .getTopicsMap();
    }

    public List<PeerInfo> peers() {
        return call(
                        "GetPeers",
                        GetPeersRequest.newBuilder().setIncludeState(true).build(),
                        GetPeersResponse.parser())
                .getPeersList();
    }

    /** Ends the process without cancelling its calls. */
    public void kill() {
        host.exit();
    }

    /** Turns the machine off: its connection falls silent. */
    public void vanish() {
        host.vanish();
    }

    /** Calls a method of the AdminService. */
    public <R> R admin(String method, MessageLite request, Parser<R> parser) {
        return call("/nexusd.admin.AdminService/" + method, request, parser);
    }

    private <R> R call(String method, MessageLite request, Parser<R> parser) {
        return stream(method, List.of(request), parser).get(0);
    }

    /** Sends all requests in one call, and waits for its end. */
    <R> List<R> stream(String method, List<? extends MessageLite> requests, Parser<R> parser) {
        List<R> responses = new ArrayList<>();
        GrpcCall<R> call = open(method, parser, responses::add);
        call.send(requests);
        call.halfClose();
        sim.awaitClosely(method + " at " + node, () -> call.status() != null);
        if (!call.status().isOk()) {
            throw call.status().asRuntimeException();
        }
        return responses;
    }

    <R> GrpcCall<R> open(String method, Parser<R> parser, Consumer<R> receiver) {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(node.ip())
                .setPort(SimNode.APP_PORT)
                .setURI(method.startsWith("/") ? method : "/nexusd.sidecar.SidecarService/" + method)
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers");
        token.ifPresent(secret -> options.putHeader("authorization", "Bearer " + secret));
        return host.call(() ->
                new GrpcCall<>(host, http.request(options).map(request -> request.setChunked(true)), parser, receiver));
    }
}
