package io.nexusd.frontend.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Calls;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.registry.SessionKeys;
import io.nexusd.core.session.registry.SessionKeys.Name;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.SessionStatus;
import io.nexusd.frontend.SubscriptionRequests;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Call;
import io.nexusd.proto.notes.Wire.Call.Method;
import io.nexusd.proto.notes.Wire.CallOutcome;
import io.nexusd.proto.notes.Wire.CallOutcome.Presence;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeResponse;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Applies calls that name a subscription, on the node that has its stream: behind a proxy that balances each call, that is often another one.
 * Lives on the event loop of the sessions.
 */
final class NamedCalls {
    private final Bus bus;
    private final Sessions sessions;
    private final SessionKeys keys;

    NamedCalls(Bus bus, Sessions sessions) {
        this.bus = bus;
        this.sessions = sessions;
        keys = sessions.keys();
    }

    /**
     * The node that has served the reports of one call about a subscription. Later ones go there too: a client states a concurrency of 0 when
     * its stream ends, which must not reach the stream that it has opened on another node since.
     */
    static final class Binding {
        private String id = "";
        private boolean isHere;

        /** When the call began, or last reported a known delivery. That covers a call whose first report is the 0, and a resume on the same node. */
        private long currentNs = System.nanoTime();

        private Optional<NodeId> node = Optional.empty();

        private AckResponse note(AckResponse response) {
            currentNs = response.getAccepted() > 0 ? System.nanoTime() : currentNs;
            return response;
        }

        private void select(String wanted) {
            if (!id.equals(wanted)) {
                id = wanted;
                isHere = false;
                node = Optional.empty();
            }
        }
    }

    /** Whether a call is applied here without asking other nodes. */
    boolean isLocal(Caller caller, String id, Binding binding) {
        binding.select(id);
        binding.isHere |= binding.node.isEmpty() && isLocal(caller, id);
        return binding.isHere;
    }

    private boolean isLocal(Caller caller, String id) {
        return id.isEmpty() || keys.presence(caller, id) == Presence.STREAMING;
    }

    Future<AckResponse> acknowledge(Caller caller, AckRequest request, Binding binding) {
        String id = request.getSubscriptionId();
        if (isLocal(caller, id, binding)) {
            return attempt(() -> acknowledgeHere(caller, request, binding));
        }
        Optional<NodeId> bound = binding.node;
        Call.Builder call = call(
                caller,
                id,
                Method.ACKNOWLEDGE,
                request.toBuilder().clearSubscriptionId().build());
        return forward(call.setAgeNs(System.nanoTime() - binding.currentNs), bound)
                .compose(forwarded -> attempt(() -> {
                    CallOutcome outcome = forwarded.outcome();
                    if (bound.isEmpty() && isForHere(caller, id, outcome)) {
                        return acknowledgeHere(caller, request, binding);
                    }
                    if (outcome.getPresence() == Presence.ABSENT_VALUE && outcome.getStatus() == 0) {
                        throw new GrpcStatusException(
                                GrpcStatus.NOT_FOUND, "the subscription has ended or moved; report on a new call");
                    }
                    if (binding.id.equals(id)) {
                        binding.node = forwarded.node();
                    }
                    return binding.note(response(outcome, AckResponse.parser()));
                }));
    }

    Future<UnsubscribeResponse> unsubscribe(Caller caller, UnsubscribeRequest request) {
        String id = request.getSubscriptionId();
        if (isLocal(caller, id)) {
            return Future.succeededFuture(unsubscribeHere(caller, request));
        }
        return forward(
                        caller,
                        id,
                        Method.UNSUBSCRIBE,
                        request.toBuilder().clearSubscriptionId().build())
                .compose(outcome -> attempt(() -> isForHere(caller, id, outcome)
                        ? unsubscribeHere(caller, request)
                        : response(outcome, UnsubscribeResponse.parser())));
    }

    AckResponse acknowledgeHere(Caller caller, AckRequest request, Binding binding) {
        return binding.note(acknowledgeHere(caller, request, binding.currentNs));
    }

    private AckResponse acknowledgeHere(Caller caller, AckRequest request, long currentNs) {
        boolean closesEarlierStream = request.hasConcurrency()
                && request.getConcurrency() == 0
                && keys.wasResumedAfter(caller, request.getSubscriptionId(), currentNs);
        AckRequest current =
                closesEarlierStream ? request.toBuilder().clearConcurrency().build() : request;
        try {
            Acknowledgement.Outcome outcome =
                    sessions.acknowledge(caller, SubscriptionRequests.acknowledgement(current));
            return AckResponse.newBuilder()
                    .setAccepted(outcome.accepted())
                    .setUnknown(outcome.unknown())
                    .build();
        } catch (SessionException e) {
            throw SessionStatus.of(e);
        }
    }

    private UnsubscribeResponse unsubscribeHere(Caller caller, UnsubscribeRequest request) {
        try {
            long keptMs = 0;
            if (request.getDrain() && !request.getPause()) {
                sessions.drain(caller, request.getSubscriptionId());
            } else {
                keptMs = sessions.unsubscribe(caller, request.getSubscriptionId(), request.getPause());
            }
            return UnsubscribeResponse.newBuilder()
                    .setSuccess(true)
                    .setPauseTtlMs(keptMs)
                    .build();
        } catch (SessionException e) {
            // The call succeeds: an application that ends a subscription twice, or late, has what it wants.
            return UnsubscribeResponse.newBuilder()
                    .setErrorMessage(e.getMessage())
                    .build();
        }
    }

    private Future<CallOutcome> forward(Caller caller, String id, Method method, Message request) {
        return forward(call(caller, id, method, request), Optional.empty()).map(Calls.Forwarded::outcome);
    }

    private Future<Calls.Forwarded> forward(Call.Builder call, Optional<NodeId> node) {
        return bus.request(Calls.FORWARD, new Calls.Forward(call.build(), node))
                .otherwise(new Calls.Forwarded(CallOutcome.getDefaultInstance(), Optional.empty()));
    }

    private Call.Builder call(Caller caller, String id, Method method, Message request) {
        boolean isKeptHere = keys.presence(caller, id) == Presence.KEPT;
        return Call.newBuilder()
                .setKey(SessionKeys.of(caller, id))
                .setMethod(method.getNumber())
                .setRequest(request.toByteString())
                .setNeedsStream(isKeptHere);
    }

    /** No other node has taken the call. If one was silent, only a subscription on this node settles it. */
    private boolean isForHere(Caller caller, String id, CallOutcome outcome) {
        return outcome.getPresence() == Presence.ABSENT_VALUE
                && (outcome.getStatus() == 0 || keys.presence(caller, id) != Presence.ABSENT);
    }

    CallOutcome serve(Call call) {
        Optional<Name> name = keys.find(call.getKey());
        Presence presence =
                name.map(known -> keys.presence(known.caller(), known.id())).orElse(Presence.ABSENT);
        if (presence == Presence.ABSENT || (call.getNeedsStream() && presence != Presence.STREAMING)) {
            return CallOutcome.newBuilder().setSerial(call.getSerial()).build();
        }
        try {
            return CallOutcome.newBuilder()
                    .setSerial(call.getSerial())
                    .setPresence(presence.getNumber())
                    .setResponse(apply(name.orElseThrow(), call))
                    .build();
        } catch (GrpcStatusException e) {
            return CallOutcome.newBuilder()
                    .setSerial(call.getSerial())
                    .setPresence(presence.getNumber())
                    .setStatus(e.status().code)
                    .setResponse(ByteString.copyFromUtf8(e.getMessage()))
                    .build();
        }
    }

    private ByteString apply(Name name, Call call) {
        return switch (Method.forNumber(call.getMethod())) {
            case FIND, RENEW, UNRECOGNIZED -> ByteString.EMPTY;
            case ACKNOWLEDGE -> {
                AckRequest.Builder request = parsed(call.getRequest(), AckRequest.parser()).toBuilder();
                yield acknowledgeHere(
                                name.caller(),
                                request.setSubscriptionId(name.id()).build(),
                                System.nanoTime() - call.getAgeNs())
                        .toByteString();
            }
            case UNSUBSCRIBE -> {
                UnsubscribeRequest.Builder request = parsed(call.getRequest(), UnsubscribeRequest.parser()).toBuilder();
                yield unsubscribeHere(
                                name.caller(),
                                request.setSubscriptionId(name.id()).build())
                        .toByteString();
            }
            case RELEASE -> ByteString.EMPTY;
        };
    }

    private static <T extends Message> T response(CallOutcome outcome, Parser<T> parser) {
        if (outcome.getStatus() != 0) {
            throw new GrpcStatusException(
                    Objects.requireNonNullElse(GrpcStatus.valueOf(outcome.getStatus()), GrpcStatus.UNKNOWN),
                    outcome.getResponse().toStringUtf8());
        }
        return parsed(outcome.getResponse(), parser);
    }

    private static <T extends Message> T parsed(ByteString bytes, Parser<T> parser) {
        return MessageSlice.of(bytes.toByteArray()).parsedRequest(parser);
    }

    private static <T> Future<T> attempt(Supplier<T> operation) {
        try {
            return Future.succeededFuture(operation.get());
        } catch (GrpcStatusException e) {
            return Future.failedFuture(e);
        }
    }
}
