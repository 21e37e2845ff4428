package io.nexusd.frontend.mqtt;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Routing;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import java.util.List;
import java.util.Optional;

/** Publishes wills, of this node's clients and of those that the router inherits. Lives on the event loop of the sessions. */
final class Wills {
    /** A longer time between two ticks was a pause, in which other nodes may have stopped waiting for this one. */
    private static final long PAUSE_NS = 2_000_000_000L;
    /** The time after a pause in which the connections that ended meanwhile are noticed. */
    private static final long DOUBT_NS = 5_000_000_000L;

    /** A will with the client whose rights apply to it. */
    record Will(String clientId, Caller caller, PlainPublication message) {}

    private final MqttNode node;
    private final Bus bus;
    private long tickedNs = System.nanoTime();
    private long doubtEndsNs = tickedNs;
    private boolean isDraining;
    private boolean isTakingOver;

    Wills(MqttNode node) {
        this.node = node;
        bus = node.bus();
    }

    /** The ticks begin, after a time without any. */
    void onTicksStarted(long nowNs) {
        tickedNs = nowNs;
    }

    void tick(long nowNs) {
        doubtEndsNs = nowNs - tickedNs > PAUSE_NS ? nowNs + DOUBT_NS : doubtEndsNs;
        tickedNs = nowNs;
    }

    /** A session was loaded, whose client may have connected elsewhere since. */
    void onLoaded() {
        doubtEndsNs = System.nanoTime() + DOUBT_NS;
    }

    void drain() {
        isDraining = true;
    }

    /** Ends a session for a new connection to this node. That is the latest one, so a will cannot come too late. */
    void takeOver(Runnable action) {
        isTakingOver = true;
        try {
            action.run();
        } finally {
            isTakingOver = false;
        }
    }

    /** Has another node publish a will if this one dies. */
    void insure(Title epoch, Will will, long delayNs) {
        bus.publish(Roaming.WILL_CHANGED, SessionCodec.pack(epoch, will, delayNs));
    }

    void withdraw(Title epoch) {
        bus.publish(Roaming.WILL_CHANGED, Testament.newBuilder().setTitle(epoch).build());
    }

    /**
     * Publishes a will of this node, or postpones it if the node has just paused.
     *
     * @param silentMs how long the client has been unheard. It may have connected beyond a partition since, and what it retains there is newer
     */
    void onDue(Title epoch, Will will, long silentMs) {
        long nowNs = System.nanoTime();
        if (!isDraining && !isTakingOver && (nowNs - tickedNs > PAUSE_NS || nowNs - doubtEndsNs < 0)) {
            bus.publish(Roaming.WILL_POSTPONED, SessionCodec.pack(epoch, will, 0));
        } else {
            publish(will, silentMs);
        }
    }

    /** Publishes a will that the router has kept, or has got from another node. */
    void onDue(Roaming.DueWill due) {
        Will will;
        try {
            will = SessionCodec.unpack(due.will());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            node.log().log(
                    ClientLog.Event.PROBLEM,
                    due.will().getTitle().getKey(),
                    "another-node",
                    "its will cannot be read: " + e.getMessage());
            return;
        }
        if (due.lateMs() == 0 || !will.message().retain()) {
            publish(will, 0);
            return;
        }
        long nowMs = System.currentTimeMillis();
        long connectedMs = Math.min(nowMs, due.will().getTitle().getStamp() / 1_000_000);
        // A device with random client ids is known to have reconnected only by what it has retained since.
        bus.request(
                        Retention.MESSAGES,
                        new Retention.MessagesWanted(List.of(will.message().topic())))
                .map(found -> found.envelopes().stream()
                        .anyMatch(state -> state.timestampMs() > nowMs - due.lateMs()
                                || (state.timestampMs() > connectedMs
                                        && !state.source().equals(due.holder().value()))))
                .otherwise(false)
                .onSuccess(isReplaced -> {
                    if (!isReplaced) {
                        publish(will, nowMs - connectedMs);
                    }
                });
    }

    private void publish(Will will, long ageMs) {
        Optional<String> problem = node.access()
                .withdrawal(will.caller())
                .map(Refusal::text)
                .or(() ->
                        node.publisher().refusal(will.caller(), will.message()).map(PublishRefusal::text));
        if (problem.isPresent()) {
            warn(will, problem.get());
            return;
        }
        node.publisher()
                .acceptOne(
                        will.caller(),
                        will.message(),
                        message -> bus.request(
                                Routing.PUBLISH,
                                new Routing.Publish(
                                        List.of(dated(message, ageMs)
                                                .sentBy(message.sender().with(Sender.Retaining.WILL))),
                                        Routing.Source.of(will.clientId()))))
                .onSuccess(published -> published.refused().forEach(refused -> warn(will, refused.reason())));
    }

    /** The router still makes a retained message newer than the one that this node has, but not than one that it does not know. */
    private static Envelope dated(Envelope message, long ageMs) {
        return message.retain() && ageMs > 0 ? message.publishedAt(message.timestampMs() - ageMs) : message;
    }

    private void warn(Will will, String problem) {
        node.log().log(
                ClientLog.Event.PROBLEM,
                will.clientId(),
                will.caller().address(),
                "its will is not published: " + problem);
    }
}
