package io.nexusd.mesh.link;

import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.DeclaredSidecars;
import io.nexusd.security.SidecarRights;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.CallHandler;
import io.nexusd.transport.grpc.GrpcMethod.ControlHandler;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The methods of the MeshService that a restricted sidecar may call. One without an entry is refused. */
record CallRights(
        Supplier<Access> access, Supplier<DeclaredSidecars> sidecars, Audit audit, Predicate<Caller> isStranger) {
    static final String NOT_INTRODUCED =
            "this sidecar serves only nodes that a member of its mesh has named; give the dialing node the address of a server";

    /** The methods by which a dial begins. */
    private static final Set<String> GREETINGS = Set.of("Link", "GetNodeState");

    enum Rule {
        ALLOWED,
        /** The handler applies the rights of the caller. */
        FILTERED,
        REFUSED
    }

    static final Map<String, Rule> RULES = Map.of(
            "Link", Rule.FILTERED,
            "GetNodeState", Rule.FILTERED,
            "RetainedDigest", Rule.FILTERED,
            "RetainedMessages", Rule.FILTERED,
            "MeshView", Rule.ALLOWED,
            "SharedConfig", Rule.REFUSED,
            "Survey", Rule.REFUSED);

    /** The rights of a caller; empty unless it is a restricted sidecar. */
    Optional<SidecarRights> of(Caller caller) {
        return Optional.of(caller.principal())
                .filter(name -> !caller.isAnonymous() && sidecars.get().includes(name))
                .map(principal -> new SidecarRights(principal, caller.address(), access.get(), audit::refused));
    }

    /** Returns a method that applies its rule. */
    GrpcMethod guarded(GrpcMethod method) {
        if (GREETINGS.contains(method.name())) {
            return method;
        }
        GrpcMethod.Handler guarded;
        if (method.handler() instanceof CallHandler handler) {
            guarded = (CallHandler) (caller, call) -> refusal(caller, method.name())
                    .ifPresentOrElse(
                            text -> call.end(GrpcStatus.PERMISSION_DENIED, text), () -> handler.serve(caller, call));
        } else {
            guarded = (ControlHandler) (caller, request, call) -> refusal(caller, method.name())
                    .ifPresentOrElse(
                            text -> call.end(GrpcStatus.PERMISSION_DENIED, text),
                            () -> ((ControlHandler) method.handler()).serve(caller, request, call));
        }
        return new GrpcMethod(method.service(), method.name(), method.shape(), method.requirement(), guarded);
    }

    private Optional<String> refusal(Caller caller, String method) {
        if (isStranger.test(caller)) {
            return Optional.of(NOT_INTRODUCED);
        }
        return of(caller)
                .filter(rights -> RULES.getOrDefault(method, Rule.REFUSED) == Rule.REFUSED)
                .map(rights -> {
                    rights.refuse(method);
                    return "'" + rights.principal() + "' is a sidecar; " + method + " needs a node certificate";
                });
    }
}
