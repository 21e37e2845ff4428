package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.core.publish.PublishCoalescer;
import io.nexusd.core.publish.Publisher;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.Admin;
import io.nexusd.proto.sidecar.Sidecar;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.grpc.health.v1.HealthProto;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The gRPC calls of applications that are served on the event loop of their connection: publishing and reflection. */
public final class ConnectionCalls {
    private final Set<PublishCall> publishCalls = new HashSet<>();
    private final PublishIntake intake;
    private final ProtoFieldReader batch = new ProtoFieldReader();
    /** Null until the first request for a description. */
    private ReflectionService reflection;

    public ConnectionCalls(Bus bus, PublishCoalescer coalescer, Publisher publisher) {
        intake = new PublishIntake(bus, coalescer, publisher);
    }

    public List<GrpcMethod> methods() {
        List<GrpcMethod> methods = new ArrayList<>(publishMethods());
        methods.addAll(ReflectionService.methods(this::reflection));
        return methods;
    }

    private List<GrpcMethod> publishMethods() {
        GrpcService sidecar =
                new GrpcService(ServiceNames.SIDECAR, Loop.CONNECTION, ConnectionCalls::maxRequestBytes, true);
        return List.of(
                sidecar.call(
                        "Publish",
                        Shape.UNARY,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.UNARY, call)),
                sidecar.call(
                        "PublishStream",
                        Shape.BIDI_STREAM,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.STREAM, call)),
                sidecar.call(
                        "PublishBatchStream",
                        Shape.BIDI_STREAM,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.BATCHES, call)));
    }

    /** The size limit of a request of the SidecarService. */
    static int maxRequestBytes(Settings settings) {
        return (int) Math.min(Integer.MAX_VALUE, (long) settings.app().maxPayloadBytes() + EventSize.ENVELOPE_BYTES);
    }

    /** Stops reading the open publishing calls. */
    public void halt() {
        publishCalls.forEach(PublishCall::halt);
    }

    /** Ends the open publishing calls as soon as their requests are answered. */
    public void releasePublishers() {
        List.copyOf(publishCalls).forEach(call -> call.drain(StatusTexts.draining()));
    }

    /** The number of calls with accepted messages that are not routed. */
    public long unsettled() {
        return publishCalls.stream().filter(call -> !call.isSettled()).count();
    }

    private void publish(Caller caller, PublishCall.Shape shape, ServerCall call) {
        PublishCall publishCall = new PublishCall(caller, shape, call, intake, batch);
        publishCalls.add(publishCall);
        call.onClosed(reason -> publishCalls.remove(publishCall));
    }

    private ReflectionService reflection() {
        if (reflection == null) {
            reflection = new ReflectionService(List.of(
                    Sidecar.getDescriptor().findServiceByName("SidecarService"),
                    Admin.getDescriptor().findServiceByName("AdminService"),
                    HealthProto.getDescriptor().findServiceByName("Health")));
        }
        return reflection;
    }
}
