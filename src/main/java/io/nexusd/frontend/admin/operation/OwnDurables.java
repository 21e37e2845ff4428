package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.SUBSCRIBE;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.admin.Durable;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.proto.sidecar.ListDurablesRequest;
import io.nexusd.proto.sidecar.ListDurablesResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.GrpcMethod;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The method with which an application finds its own durable subscriptions. It needs no right of an operator, since names are private. */
public record OwnDurables(Bus bus) {
    private static final int MAX_PREFIX_LENGTH = 200;

    public GrpcMethod method() {
        return BacklogCalls.SERVICE.unary("ListDurables", SUBSCRIBE, ListDurablesRequest.parser(), this::list);
    }

    private Future<ListDurablesResponse> list(Caller caller, ListDurablesRequest request) {
        return Future.succeededFuture(request.getPrefix())
                .compose(prefix -> bus.request(Roaming.DURABLES, selection(caller, prefix)))
                .map(found -> response(found.getDurablesList()));
    }

    /** Two nodes may report a name that is moving. It counts as connected if either says so. */
    private static ListDurablesResponse response(List<Durable> found) {
        List<String> connected = found.stream()
                .filter(Durable::getConnected)
                .map(Durable::getName)
                .distinct()
                .toList();
        List<String> away = found.stream()
                .sorted(Comparator.comparingLong(Durable::getSinceMs))
                .map(Durable::getName)
                .filter(name -> !connected.contains(name))
                .distinct()
                .toList();
        return ListDurablesResponse.newBuilder()
                .addAllAway(away)
                .addAllConnected(connected)
                .build();
    }

    private static RollCall selection(Caller caller, String prefix) {
        GrpcStatusException.refuseIf(Optional.of(prefix.length())
                .filter(length -> length > MAX_PREFIX_LENGTH)
                .map(length -> "prefix has " + length + " characters; shorten it to " + MAX_PREFIX_LENGTH));
        return RollCall.newBuilder()
                .setNamePattern(prefix.replace("\\", "\\\\").replace("*", "\\*") + "*")
                .setPrincipal(caller.principal())
                .setLimit(Roaming.MAX_LISTED)
                .build();
    }
}
