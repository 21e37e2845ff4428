package io.nexusd.launch.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.admin.AdminCalls;
import io.nexusd.frontend.grpc.SessionCalls;
import io.nexusd.frontend.http.Subscriptions;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.Admin;
import io.nexusd.proto.mesh.Mesh;
import io.nexusd.proto.sidecar.Sidecar;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.MethodCheck;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.health.v1.HealthProto;
import io.vertx.grpc.reflection.v1.ServerReflectionProto;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every method of the services on the application port has an entry in the registry, with the shape that the .proto file declares. */
class ApplicationMethodsTest {
    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final Audit audit = new Audit(new Meters(new SimpleMeterRegistry()).security());
    private final AdminCalls admin =
            new AdminCalls(vertx, bus, new Meters(new SimpleMeterRegistry()), () -> Access.OPEN, audit);

    @AfterEach
    void close() {
        vertx.close();
    }

    @Test
    void shouldHaveAnEntryForEveryMethodOfEveryService() {
        List<GrpcMethod> registry = registry();
        assertThat(MethodCheck.differences(registry, services())).isEmpty();
        assertThat(registry)
                .extracting(GrpcMethod::path)
                .contains(ServiceNames.path(ServiceNames.REFLECTION_ALPHA, "ServerReflectionInfo"));
    }

    @Test
    void shouldFindAMethodWithoutAnEntry() {
        ServiceDescriptor notServed = Mesh.getDescriptor().findServiceByName("MeshService");
        assertThat(MethodCheck.differences(registry(), List.of(notServed)))
                .contains("/nexusd.mesh.MeshService/Link has no entry")
                .hasSize(notServed.getMethods().size());
    }

    @Test
    void shouldServeOnlyHealthWithoutACredential() {
        assertThat(registry())
                .filteredOn(method -> method.requirement() == Requirement.NONE)
                .extracting(method -> method.service().name())
                .containsOnly(ServiceNames.HEALTH);
    }

    private static List<ServiceDescriptor> services() {
        return List.of(
                Sidecar.getDescriptor().findServiceByName("SidecarService"),
                Admin.getDescriptor().findServiceByName("AdminService"),
                HealthProto.getDescriptor().findServiceByName("Health"),
                ServerReflectionProto.getDescriptor().findServiceByName("ServerReflection"));
    }

    private List<GrpcMethod> registry() {
        SessionRules rules = new SessionRules(new TestSettings()::build, () -> Access.OPEN, audit);
        SessionCalls grpc = new SessionCalls();
        Sessions sessions = new Sessions(
                vertx,
                bus,
                new NodeId("self"),
                new Meters(new SimpleMeterRegistry()),
                rules,
                new SecureRandom(),
                grpc.flushListener());
        List<GrpcMethod> methods =
                new ArrayList<>(grpc.start(vertx, bus, sessions, rules, test -> Future.succeededFuture(false)));
        methods.add(admin.watch());
        ConnectionWorker.Shared shared = new ConnectionWorker.Shared(
                vertx,
                bus,
                new NodeId("self"),
                admin,
                audit,
                new AtomicLong(),
                methods,
                new Subscriptions(sessions, Runnable::run));
        return new ConnectionWorker(
                        shared,
                        vertx.getOrCreateContext(),
                        Runnable::run,
                        new TestSettings().build(),
                        Access.OPEN,
                        new ReadinessChanged(true, List.of()),
                        0)
                .methods();
    }
}
