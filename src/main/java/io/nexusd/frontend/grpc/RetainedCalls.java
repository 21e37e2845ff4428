package io.nexusd.frontend.grpc;

import static io.nexusd.security.Requirement.PUBLISH;
import static io.nexusd.security.Requirement.SUBSCRIBE;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.bus.SharedState;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.StateCalls;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.AnnounceRequest;
import io.nexusd.proto.sidecar.AnnounceResponse;
import io.nexusd.proto.sidecar.ChangeKind;
import io.nexusd.proto.sidecar.GetRetainedRequest;
import io.nexusd.proto.sidecar.GetRetainedResponse;
import io.nexusd.proto.sidecar.ListRetainedRequest;
import io.nexusd.proto.sidecar.ListRetainedResponse;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.RetainedChange;
import io.nexusd.proto.sidecar.WatchRetainedRequest;
import io.nexusd.proto.sidecar.WatchRetainedResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.BiFunction;

/** The calls of the SidecarService that read or watch retained messages, or hold a present value. They run on the event loop of their connection. */
public final class RetainedCalls {
    private static final GrpcService SERVICE =
            new GrpcService(ServiceNames.SIDECAR, GrpcService.Loop.CONNECTION, ConnectionCalls::maxRequestBytes, true);

    private final StateCalls state;

    public RetainedCalls(StateCalls state) {
        this.state = state;
    }

    public List<GrpcMethod> methods() {
        return List.of(
                read("GetRetained", GetRetainedRequest.parser(), this::get),
                read("ListRetained", ListRetainedRequest.parser(), this::list),
                SERVICE.serverStream("WatchRetained", SUBSCRIBE, WatchRetainedRequest.parser(), this::watch),
                SERVICE.serverStream("Announce", PUBLISH, AnnounceRequest.parser(), this::announce));
    }

    /** Not a control call, whose response would be cut to a size that the largest message exceeds. */
    private static <Q extends com.google.protobuf.Message> GrpcMethod read(
            String method, Parser<Q> parser, BiFunction<Caller, Q, Future<MessageLite>> handler) {
        return SERVICE.call(
                method,
                Shape.UNARY,
                SUBSCRIBE,
                (caller, call) -> call.onMessages(requests -> handler.apply(
                                caller, requests.get(0).parsedRequest(parser))
                        .onSuccess(response -> call.endWith(GrpcFrames.frame(response)))
                        .onFailure(e -> call.refuse(
                                e instanceof GrpcStatusException refusal
                                        ? refusal
                                        : new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY)))));
    }

    private Future<MessageLite> get(Caller caller, GetRetainedRequest request) {
        return state.get(caller, request.getTopic()).map(found -> {
            GetRetainedResponse.Builder response = GetRetainedResponse.newBuilder();
            found.ifPresent(value -> response.setMessage(message(value)));
            return response.build();
        });
    }

    private Future<MessageLite> list(Caller caller, ListRetainedRequest request) {
        return state.list(caller, request.getFilter(), request.getAfter(), request.getLimit())
                .map(page -> {
                    ListRetainedResponse.Builder response = ListRetainedResponse.newBuilder();
                    page.messages().forEach(value -> response.addMessages(message(value)));
                    return response.setMore(page.more()).build();
                });
    }

    private void watch(Caller caller, WatchRetainedRequest request, ServerCall call) {
        state.watch(
                caller, request.getFilter(), request.getExpectsPresence(), new CallStream(call), RetainedCalls::frame);
    }

    private static Buffer frame(SharedState.Changes changes) {
        WatchRetainedResponse.Builder response =
                WatchRetainedResponse.newBuilder().setCaughtUp(changes.progress() == SharedState.Progress.CAUGHT_UP);
        for (SharedState.Change change : changes.changes()) {
            response.addChanges(
                    RetainedChange.newBuilder().setKind(kind(change.kind())).setMessage(message(change.message())));
        }
        return GrpcFrames.frame(response.build());
    }

    private static ChangeKind kind(SharedState.Kind kind) {
        return switch (kind) {
            case CURRENT -> ChangeKind.CHANGE_CURRENT;
            case SET -> ChangeKind.CHANGE_SET;
            case CLEARED -> ChangeKind.CHANGE_CLEARED;
            case EXPIRED -> ChangeKind.CHANGE_EXPIRED;
            case EVICTED -> ChangeKind.CHANGE_EVICTED;
            case LEFT -> ChangeKind.CHANGE_LEFT;
        };
    }

    private void announce(Caller caller, AnnounceRequest request, ServerCall call) {
        StateCalls.Announcement announcement = new StateCalls.Announcement(
                request.getTopic(),
                Bytes.wrap(request.getPayload().toByteArray()),
                request.getContentType(),
                request.getHeadersMap(),
                request.getHolder(),
                request.getHolderId());
        state.announce(
                caller,
                announcement,
                new CallStream(call),
                id -> GrpcFrames.frame(
                        AnnounceResponse.newBuilder().setMessageId(id).build()));
    }

    private static Message message(Envelope value) {
        Message.Builder message = Message.newBuilder()
                .setMessageId(value.messageId())
                .setTopic(value.topic())
                .setPayload(EnvelopeEncoder.toProto(value.payload()))
                .setContentType(value.contentType())
                .setTimestampMs(value.timestampMs())
                .setSourceNodeId(value.source())
                .setCorrelationId(value.correlationId())
                .setRetained(true)
                .setTtlMs(value.ttlMs());
        return (value.headers().isEmpty() ? message : message.putAllHeaders(value.headers())).build();
    }
}
