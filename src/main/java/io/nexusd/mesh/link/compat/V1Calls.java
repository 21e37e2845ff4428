package io.nexusd.mesh.link.compat;

import com.google.protobuf.CodedOutputStream;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.codec.BoundedResponse;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.HeaderDecoder;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MessageSlice;
import io.nexusd.mesh.link.InboundFlowControl;
import io.nexusd.model.Envelope;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.Ack;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The calls of protocol version 1: the state of this node, and messages with an Ack for each. Runs on meshapi's event loop. */
public final class V1Calls {
    /**
     * The most bytes of filters in a state for a peer of protocol version 1. The rest of the response is for retained messages.
     */
    private static final int MAX_FILTER_BYTES = 3 * 1024 * 1024;

    /** Upper bound for the tags and lengths of an element, including those of a map entry. */
    private static final int ELEMENT_BYTES = 16;

    private static final String ALL_TOPICS = "#";

    /** The year 9999. A later retained message could never be replaced, because no later time can be stated. */
    private static final long MAX_TIMESTAMP_MS = 253_402_300_799_999L;

    private final Bus bus;
    private final Meters meters;
    private final LongSupplier maxEventBytes;

    public V1Calls(Bus bus, Meters meters, LongSupplier maxEventBytes) {
        this.maxEventBytes = maxEventBytes;
        this.bus = bus;
        this.meters = meters;
    }

    /** Replaces the shared filters of a state with plain ones and adds the retained messages, unless the request says otherwise. */
    public Future<NodeState> adapt(NodeState own, NodeStateRequest request) {
        NodeState.Builder state = own.toBuilder();
        if (!request.getWithSharedFilters()) {
            TreeSet<String> filters = new TreeSet<>(Utf8Order.INSTANCE);
            own.getTopicsList()
                    .forEach(filter -> filters.add(
                            SharedFilter.of(filter).map(SharedFilter::filter).orElse(filter)));
            // A peer of protocol version 1 would reject a larger response and have no interest of this node at all.
            state.clearTopics().addAllTopics(bytes(filters) <= MAX_FILTER_BYTES ? filters : List.of(ALL_TOPICS));
        }
        if (request.getWithoutRetained()) {
            return Future.succeededFuture(state.build());
        }
        return bus.request(Retention.ALL, new Retention.AllWanted(BoundedResponse.CLIENT_MESSAGE_BYTES))
                .map(retained -> {
                    addRetained(state, retained.envelopes());
                    return state.build();
                });
    }

    private static long bytes(Collection<String> filters) {
        long bytes = 0;
        for (String filter : filters) {
            bytes += CodedOutputStream.computeStringSizeNoTag(filter) + 1;
        }
        return bytes;
    }

    /** Adds the retained messages that fit into a response of the default size limit of gRPC clients. */
    private static void addRetained(NodeState.Builder state, List<Envelope> retained) {
        if (retained.isEmpty()) {
            return;
        }
        long free = BoundedResponse.CLIENT_MESSAGE_BYTES
                - (long) state.buildPartial().getSerializedSize();
        for (Envelope envelope : retained) {
            MessageEnvelope message = MeshProtoMapper.toProto(envelope);
            long bytes = ELEMENT_BYTES
                    + CodedOutputStream.computeStringSizeNoTag(envelope.topic())
                    + (long) message.getSerializedSize();
            if (bytes <= free) {
                free -= bytes;
                state.putRetainedMessages(envelope.topic(), message);
            }
        }
    }

    /** Accepts one message. */
    public void pushMessage(Caller caller, ServerCall call) {
        InboundFlowControl flowControl = new InboundFlowControl(bus, call, false);
        call.onMessages(messages -> accept(call, flowControl, messages, () -> call.end(GrpcStatus.OK, "")));
    }

    /** Accepts a stream of messages. Their Acks are sent in order, those of one read together. */
    public void pushMessageStream(Caller caller, ServerCall call) {
        InboundFlowControl flowControl = new InboundFlowControl(bus, call, false);
        Acks acks = new Acks(call);
        call.sendHeaders();
        call.onMessages(messages -> {
            acks.pending++;
            accept(call, flowControl, messages, acks::sent);
        });
        call.onHalfClose(acks::halfClosed);
    }

    private void accept(
            ServerCall call, InboundFlowControl flowControl, List<MessageSlice> messages, Runnable afterAcks) {
        List<Incoming> valid = new ArrayList<>(messages.size());
        long nowNs = System.nanoTime();
        Buffer acks = Buffer.buffer();
        long bytes = 0;
        for (MessageSlice message : messages) {
            bytes += message.size();
            HeaderDecoder.check(message, MessageEnvelope.HEADERS_FIELD_NUMBER);
            MessageEnvelope envelope = message.parsed(MessageEnvelope.parser());
            Envelope accepted = MeshProtoMapper.fromV1Peer(envelope, nowNs);
            Optional<String> problem = problemWith(envelope, accepted);
            if (problem.isEmpty()) {
                valid.add(new Incoming(accepted, true, List.of(), 0));
            }
            acks.appendBuffer(GrpcFrames.frame(Ack.newBuilder()
                    .setSuccess(problem.isEmpty())
                    .setErrorMessage(problem.orElse(""))
                    .setMessageId(envelope.getMessageId())
                    .build()));
        }
        meters.meshBytesReceived(bytes);
        flowControl.route(new PeerMessages(valid, true), bytes, received -> {
            meters.meshBytesSent(acks.length());
            call.write(acks);
            afterAcks.run();
        });
    }

    private Optional<String> problemWith(MessageEnvelope envelope, Envelope accepted) {
        long timestampMs = envelope.getTimestampMs();
        if (timestampMs < 0 || timestampMs > MAX_TIMESTAMP_MS) {
            return Optional.of("timestamp_ms is " + timestampMs + "; it must be from 0 to " + MAX_TIMESTAMP_MS
                    + ", milliseconds since the epoch");
        }
        Optional<String> topicProblem = Topic.problemWithTopic(envelope.getTopic());
        if (topicProblem.isPresent()) {
            meters.refused(Meters.Refused.INVALID_TOPIC);
            return topicProblem;
        }
        long limit = maxEventBytes.getAsLong();
        long bytes = EventSize.of(accepted);
        if (bytes > limit) {
            meters.refused(Meters.Refused.OVERSIZED);
            return Optional.of(EventSize.problem(bytes, limit));
        }
        return Optional.empty();
    }

    /** Ends the stream when the sender has ended it and all Acks are sent. */
    private static final class Acks {
        private final ServerCall call;
        private int pending;
        private boolean halfClosed;

        Acks(ServerCall call) {
            this.call = call;
        }

        void sent() {
            pending--;
            endIfDone();
        }

        void halfClosed() {
            halfClosed = true;
            endIfDone();
        }

        private void endIfDone() {
            if (halfClosed && pending == 0) {
                call.end(GrpcStatus.OK, "");
            }
        }
    }
}
