package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The stream of a subscription of a {@link GrpcClient}, which records its events. */
public final class GrpcSubscription {
    private final Simulation sim;
    private final GrpcCall<MessageEvent> call;
    private final List<MessageEvent> events = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();

    GrpcSubscription(Simulation sim, GrpcClient client, String method, MessageLite request) {
        this.sim = sim;
        call = client.open(method, MessageEvent.parser(), event -> {
            events.add(event);
            messages.addAll(
                    event.hasMessage()
                            ? List.of(event.getMessage())
                            : event.getMessageBatch().getMessagesList());
        });
        call.send(List.of(request));
        call.halfClose();
    }

    GrpcSubscription awaitInfo() {
        sim.awaitClosely("subscription_info", () -> !events.isEmpty() || status() != null);
        assertThat(events).as("events before %s", status()).isNotEmpty();
        assertThat(events.get(0).hasSubscriptionInfo()).isTrue();
        return this;
    }

    public SubscriptionInfo info() {
        return events.get(0).getSubscriptionInfo();
    }

    public String id() {
        return info().getSubscriptionId();
    }

    /** The request that continues it with the missed messages, without a position. */
    public ResumeSubscribeRequest.Builder resumption() {
        return ResumeSubscribeRequest.newBuilder().setSubscriptionId(id());
    }

    public List<MessageEvent> events() {
        return events;
    }

    /** The live messages. */
    public List<Message> messages() {
        return messages;
    }

    /** The replayed and the live messages. */
    public List<Message> received() {
        return events.stream()
                .filter(event -> event.hasMessage() || event.hasReplayMessage())
                .map(event -> event.hasMessage() ? event.getMessage() : event.getReplayMessage())
                .toList();
    }

    public List<String> payloads() {
        return messages.stream().map(GrpcSubscription::text).toList();
    }

    public List<String> payloads(String topic) {
        return messages.stream()
                .filter(message -> message.getTopic().equals(topic))
                .map(GrpcSubscription::text)
                .toList();
    }

    public List<String> replayed() {
        return texts(MessageEvent::hasReplayMessage, MessageEvent::getReplayMessage);
    }

    public List<String> retained() {
        return texts(MessageEvent::hasRetainedMessage, MessageEvent::getRetainedMessage);
    }

    private List<String> texts(Predicate<MessageEvent> kind, Function<MessageEvent, Message> message) {
        return events.stream()
                .filter(kind)
                .map(message)
                .map(GrpcSubscription::text)
                .toList();
    }

    public static String text(Message message) {
        return message.getPayload().toStringUtf8();
    }

    /** Whether it was told of a gap, in any form. */
    public boolean hasGap() {
        return events.stream()
                .anyMatch(event -> event.hasGap()
                        || event.getSubscriptionInfo().getGapDetected()
                        || event.getBackpressureWarning().getReason().equals("gap"));
    }

    public GrpcSubscription awaitMessages(int count) {
        sim.await(count + " messages", () -> messages.size() >= count);
        return this;
    }

    public GrpcSubscription awaitReplayed(int count) {
        sim.await(count + " replayed messages", () -> replayed().size() >= count);
        return this;
    }

    public GrpcSubscription awaitEvent(Predicate<MessageEvent> condition) {
        sim.await("an event", () -> events.stream().anyMatch(condition));
        return this;
    }

    public Status awaitEnd() {
        sim.await("the end of the stream", () -> status() != null);
        return status();
    }

    /** Null while it is open. */
    public Status status() {
        return call.status();
    }

    /** Stops reading: the HTTP/2 windows fill up, and then the queue of the daemon. */
    public GrpcSubscription pause() {
        call.pause();
        return this;
    }

    public void resume() {
        call.resume();
    }

    public void cancel() {
        call.cancel();
    }
}
