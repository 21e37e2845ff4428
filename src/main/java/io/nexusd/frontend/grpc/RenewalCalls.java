package io.nexusd.frontend.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Calls;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.StoredCallers;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.Call;
import io.nexusd.proto.notes.Wire.Call.Method;
import io.nexusd.proto.notes.Wire.CallOutcome;
import io.nexusd.proto.notes.Wire.CallOutcome.Presence;
import io.nexusd.proto.sidecar.RenewTokenRequest;
import io.nexusd.proto.sidecar.RenewTokenResponse;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StreamKeys;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Renews the tokens of open streams. Behind a proxy that balances each call, a stream may be on another node, which gets the caller and never
 * the token. Lives on the event loop of the sessions.
 */
final class RenewalCalls {
    private static final int MAX_STREAMS = 1000;
    private static final int MAX_REQUEST_BYTES = 256 * 1024;

    private final Bus bus;
    private final ConnectionLoops loops;

    RenewalCalls(Bus bus, ConnectionLoops loops) {
        this.bus = bus;
        this.loops = loops;
    }

    /** Served during a drain too, while workers finish their jobs. */
    GrpcMethod method() {
        return new GrpcService(ServiceNames.SIDECAR, GrpcService.Loop.VERTICLE, settings -> MAX_REQUEST_BYTES, false)
                .unary("RenewToken", Requirement.IDENTITY, RenewTokenRequest.parser(), this::renewAll);
    }

    private Future<RenewTokenResponse> renewAll(Caller caller, RenewTokenRequest request) {
        List<String> ids = request.getStreamIdsList();
        if (ids.size() > MAX_STREAMS) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT,
                    "stream_ids has " + ids.size() + " values; at most " + MAX_STREAMS
                            + " are allowed, send them in more calls");
        }
        List<Future<Boolean>> results =
                ids.stream().map(id -> renew(StreamKeys.of(caller, id), caller)).toList();
        return Future.all(results)
                .map(all -> RenewTokenResponse.newBuilder()
                        .addAllNotRenewed(IntStream.range(0, ids.size())
                                .filter(i -> !results.get(i).result())
                                .mapToObj(ids::get)
                                .toList())
                        .build());
    }

    private Future<Boolean> renew(String key, Caller caller) {
        return renewHere(key, caller)
                .compose(isRenewed -> isRenewed ? Future.succeededFuture(true) : forward(key, caller));
    }

    private Future<Boolean> renewHere(String key, Caller caller) {
        return loops.anyMatch(admission -> admission.renew(key, caller));
    }

    private Future<Boolean> forward(String key, Caller caller) {
        Call call = Call.newBuilder()
                .setKey(key)
                .setMethod(Method.RENEW_VALUE)
                .setRequest(StoredCallers.toStored(caller).build().toByteString())
                .setNeedsStream(true)
                .build();
        return bus.request(Calls.FORWARD, new Calls.Forward(call, Optional.empty()))
                .map(forwarded -> forwarded.outcome().getPresence() == Presence.STREAMING_VALUE)
                .otherwise(false);
    }

    /** Serves a call of another node that has one of the {@link StreamKeys}. */
    Future<CallOutcome> serve(Call call) {
        Future<Boolean> found;
        try {
            found = call.getMethod() == Method.RENEW_VALUE
                    ? renewHere(call.getKey(), StoredCallers.fromStored(Stored.Caller.parseFrom(call.getRequest())))
                    : loops.anyMatch(admission -> admission.has(call.getKey()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Future.failedFuture(e);
        }
        return found.map(isHere -> CallOutcome.newBuilder()
                .setSerial(call.getSerial())
                .setPresence(isHere ? Presence.STREAMING_VALUE : Presence.ABSENT_VALUE)
                .build());
    }
}
