package io.nexusd.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The internal classes of Vert.x and Netty that the daemon uses, and the adapters that use them. Any release may change these classes:
 * for an upgrade, compare exactly these.
 */
class VertxInternalsTest {
    private static final Map<String, Set<String>> ADAPTERS = Map.of(
            "io.nexusd.bus.PatientRequest",
            Set.of("io.vertx.core.internal.ContextInternal", "io.vertx.core.internal.EventExecutor"),
            "io.nexusd.security.Pem",
            Set.of("io.vertx.core.net.impl.pkcs1.PrivateKeyParser"),
            "io.nexusd.transport.EventLoops",
            Set.of(
                    "io.vertx.core.internal.CloseFuture",
                    "io.vertx.core.internal.ContextBuilder",
                    "io.vertx.core.internal.ContextInternal",
                    "io.vertx.core.internal.VertxInternal"),
            "io.nexusd.transport.grpc.ControlServer",
            Set.of(
                    "io.vertx.core.internal.http.HttpServerRequestInternal",
                    "io.vertx.core.internal.http.HttpServerRequestWrapper"),
            "io.nexusd.transport.grpc.UnaryCalls",
            Set.of("io.vertx.grpc.client.impl.GrpcClientImpl"),
            "io.nexusd.transport.listen.ChannelSocket",
            Set.of("io.vertx.core.internal.ContextInternal", "io.vertx.core.internal.VertxInternal"),
            "io.nexusd.transport.listen.GuardedTransport",
            Set.of("io.vertx.core.internal.VertxInternal"),
            "io.nexusd.transport.NettyBuffers",
            Set.of("io.vertx.core.internal.buffer.BufferInternal"),
            "io.nexusd.transport.NettyChannels",
            Set.of("io.vertx.core.http.impl.UnpooledHttpClientConnection", "io.vertx.core.net.impl.ConnectionBase"));

    @Test
    void shouldUseInternalClassesInTheAdaptersOnly() {
        assertThat(internalsByUser(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(VertxInternalsTest::namesAnInternalClass)
                        .importPackages("io.nexusd")))
                .isEqualTo(ADAPTERS);
    }

    @Test
    void shouldFindAnyOtherUser() {
        assertThat(internalsByUser(new ClassFileImporter()
                        .withImportOption(VertxInternalsTest::namesAnInternalClass)
                        .importPackages("io.nexusd.fakenet")))
                .containsEntry("io.nexusd.fakenet.FakeHost", Set.of("io.vertx.core.impl.transports.TransportInternal"));
    }

    /** A class file has the names of all classes that it uses. To import the other files would take ten seconds. */
    private static boolean namesAnInternalClass(Location location) {
        if (!location.asURI().toString().endsWith(".class")) {
            return true;
        }
        try (InputStream in = location.asURI().toURL().openStream()) {
            String content = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            return content.contains("/internal/") || content.contains("/impl/");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Set<String>> internalsByUser(JavaClasses classes) {
        Map<String, Set<String>> internals = new TreeMap<>();
        for (JavaClass user : classes) {
            for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                if (used.getName().matches("io\\.(vertx|netty)\\.(.*\\.)?(internal|impl)\\..*")) {
                    internals
                            .computeIfAbsent(user.getName().replaceFirst("\\$.*", ""), name -> new TreeSet<>())
                            .add(used.getName());
                }
            }
        }
        return internals;
    }
}
