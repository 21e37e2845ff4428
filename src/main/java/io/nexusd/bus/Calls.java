package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Call;
import io.nexusd.proto.notes.Wire.CallOutcome;
import java.util.Optional;

/** Calls of applications that name a subscription of another node, as behind a proxy that balances each call. */
public final class Calls {
    /** Finds the node of the subscription and passes the call to it. Calls for one subscription keep their order. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Forward, Forwarded> FORWARD = new Query<>("calls.forward");

    /** A call that another node has forwarded. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<Call, CallOutcome> SERVE = new Query<>("calls.serve");

    private Calls() {}

    /** A call, for this node only if one is given. */
    public record Forward(Call call, Optional<NodeId> node) {}

    /** The outcome of a call, and the node that has served it. */
    public record Forwarded(CallOutcome outcome, Optional<NodeId> node) {}
}
