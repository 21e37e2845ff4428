package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.bus.Tap.TappedMessages;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.WatchedMessage;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The viewers of the messages that this node routes. A message that comes while a viewer is not writable is dropped for that viewer
 * and counted, so nothing is queued and routing never waits. The message tap is on while there is a viewer. On the event loop on which
 * it was created.
 */
public final class MessageWatch {
    static final int MAX_VIEWERS = 64;
    private static final int MAX_FILTERS = 100;

    /** The stream of messages to one client. */
    public interface Viewer {
        boolean isWritable();

        /**
         * Writes a message. The viewer may hold it back until {@link #flush}.
         *
         * @param missed number of messages that were dropped since the last write
         */
        void write(TappedMessage message, long missed);

        /** Writes the number of dropped messages alone. */
        void writeMissed(long missed);

        void flush();
    }

    /** The registration of a viewer. */
    public final class Watch {
        private final List<String> filters;
        private final Viewer viewer;
        private long missed;

        private Watch(List<String> filters, Viewer viewer) {
            this.filters = filters;
            this.viewer = viewer;
        }

        private void show(TappedMessages tapped) {
            missed += tapped.missed();
            for (TappedMessage message : tapped.messages()) {
                if (!matches(filters, message.envelope().topic())) {
                    continue;
                }
                if (viewer.isWritable()) {
                    viewer.write(message, missed);
                    missed = 0;
                } else {
                    missed++;
                }
            }
            viewer.flush();
            onWritable();
        }

        /** The viewer has become writable. It learns of dropped messages now, in case no other message comes. */
        public void onWritable() {
            if (missed > 0 && viewer.isWritable()) {
                viewer.writeMissed(missed);
                missed = 0;
            }
        }

        /** Ends the registration. May be called again. */
        public void close() {
            if (watches.remove(this) && watches.isEmpty()) {
                bus.publish(Tap.SWITCHED, new Tap.Switched(frontend, false));
            }
        }
    }

    private final Bus bus;
    private final Tap.Frontend frontend;
    private final Set<Watch> watches = new LinkedHashSet<>();

    /** Creates the viewers of one frontend. */
    public MessageWatch(Bus bus, Tap.Frontend frontend) {
        this.bus = bus;
        this.frontend = frontend;
        if (frontend == Tap.Frontend.CONSOLE) {
            bus.answer(Tap.TAPPED_FOR_CONSOLE, this::onTapped);
        } else {
            bus.answer(Tap.TAPPED, this::onTapped);
        }
    }

    private Future<Void> onTapped(Tap.TappedMessages tapped) {
        List.copyOf(watches).forEach(watch -> watch.show(tapped));
        return Future.succeededFuture();
    }

    /**
     * Registers a viewer.
     *
     * @param filters the filters that a message has to match, empty for all messages
     * @throws GrpcStatusException when a filter is invalid, or when there are too many filters or viewers
     */
    public Watch open(List<String> filters, Viewer viewer) {
        if (watches.size() >= MAX_VIEWERS) {
            throw new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, "watcher limit (" + MAX_VIEWERS + ") reached");
        }
        check(filters);
        Watch watch = new Watch(List.copyOf(filters), viewer);
        watches.add(watch);
        if (watches.size() == 1) {
            bus.publish(Tap.SWITCHED, new Tap.Switched(frontend, true));
        }
        return watch;
    }

    /** Throws a {@link GrpcStatusException} when a filter is invalid, or when there are too many. */
    public static void check(List<String> filters) {
        if (filters.size() > MAX_FILTERS) {
            throw GrpcStatusException.invalid("filters has " + filters.size() + " values; at most " + MAX_FILTERS);
        }
        filters.forEach(filter -> GrpcStatusException.refuseIf(Topic.problemWithFilter(filter)));
    }

    /** Whether a viewer with these filters sees a topic. */
    public static boolean matches(List<String> filters, String topic) {
        return filters.isEmpty() || filters.stream().anyMatch(filter -> Topic.matches(filter, topic));
    }

    /** A message with the beginning of its payload, which is not copied. */
    public static WatchedMessage view(TappedMessage tapped, int maxPayloadBytes) {
        Envelope envelope = tapped.envelope();
        Bytes payload = envelope.payload();
        boolean isCut = payload.size() > maxPayloadBytes;
        return WatchedMessage.newBuilder()
                .setMessageId(envelope.messageId())
                .setTopic(envelope.topic())
                .setPayload(EnvelopeEncoder.toProto(isCut ? payload.slice(0, maxPayloadBytes) : payload))
                .setPayloadBytes(payload.size())
                .setContentType(envelope.contentType())
                .setTimestampMs(envelope.timestampMs())
                .setSourceNodeId(envelope.source())
                .setCorrelationId(envelope.correlationId())
                .setRetain(envelope.retain())
                .setTtlMs(envelope.ttlMs())
                .putAllHeaders(envelope.headers())
                .setFromPeer(tapped.fromPeer())
                .setSubscriptions(tapped.subscriptions())
                .setPeers(tapped.peers())
                .build();
    }
}
