package io.nexusd;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.nexusd.frontend.grpc.SessionCalls;
import io.nexusd.transport.grpc.ServerCall;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each rule of {@link ArchitectureTest} finds a class that violates it. */
class ArchitectureRulesTest {
    @ParameterizedTest
    @ValueSource(strings = {"KnowsAFrontend", "KnowsTheTransport", "KnowsAnEvent", "KnowsProtobuf", "KnowsGrpc"})
    void shouldFindAClassOfTheCoreThatKnowsAProtocol(String name) throws ClassNotFoundException {
        assertThat(ArchitectureTest.CORE_KNOWS_NO_PROTOCOL
                        .evaluate(fixture(name))
                        .hasViolation())
                .isTrue();
    }

    @Test
    void shouldAllowAClassOfTheCoreThatKnowsNone() throws ClassNotFoundException {
        assertThat(ArchitectureTest.CORE_KNOWS_NO_PROTOCOL
                        .evaluate(fixture("KnowsNoProtocol"))
                        .hasViolation())
                .isFalse();
    }

    @Test
    void shouldFindAClassThatUsesProtobufWhereItIsNotAllowed() throws ClassNotFoundException {
        ArchRule rule = ArchitectureTest.PROTOBUF_ONLY_IN_CODECS_AT_THE_EDGES_AND_IN_CLIENTS;
        assertThat(rule.evaluate(fixture("KnowsProtobuf")).hasViolation()).isTrue();
        assertThat(rule.evaluate(fixture("KnowsAnEvent")).hasViolation()).isTrue();
        assertThat(rule.evaluate(fixture("KnowsNoProtocol")).hasViolation()).isFalse();
    }

    @Test
    void shouldFindAClassOfTheModelThatKnowsAnEncoding() throws ClassNotFoundException {
        JavaClasses classes =
                new ClassFileImporter().importClasses(Class.forName("io.nexusd.fixture.model.KnowsAnEncoding"));
        assertThat(ArchitectureTest.MODEL_KNOWS_NOTHING_ABOVE_IT
                        .evaluate(classes)
                        .hasViolation())
                .isTrue();
    }

    @Test
    void shouldFindASharedPackageThatKnowsOneAboveIt() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.CODECS_DO_NOT_KNOW_THE_TRANSPORT, "codec.KnowsACall");
        assertViolated(ArchitectureTest.TELEMETRY_DOES_NOT_KNOW_THE_BUS, "telemetry.KnowsTheBus");
    }

    @Test
    void shouldFindAReadModelWithAnEncoding() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.READ_MODEL_HAS_NO_ENCODING, "admin.inspect.KnowsJson");
    }

    @Test
    void shouldFindSessionsThatKnowRoutingAndFlowThatKnowsSessions() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.SESSIONS_DO_NOT_KNOW_ROUTING, "core.session.KnowsRouting");
        assertViolated(ArchitectureTest.FLOW_DOES_NOT_KNOW_SESSIONS, "core.flow.KnowsSessions");
    }

    @Test
    void shouldFindACycleOfSessionClassesAndAPartOutsideOfItsMailbox() throws ClassNotFoundException {
        assertViolated(
                ArchitectureTest.CLASSES_OF_SESSIONS_HAVE_NO_CYCLES, "core.session.CycleOne", "core.session.CycleTwo");
        assertViolated(
                ArchitectureTest.PACKAGES_OF_SESSIONS_HAVE_NO_CYCLES,
                "core.session.queue.KnowsAcks",
                "core.session.ack.KnowsQueues");
        assertViolated(ArchitectureTest.A_MAILBOX_KEEPS_ITS_PARTS, "core.session.KnowsABacklog");
    }

    @Test
    void shouldFindAClassThatDependsOnLaunch() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.NOTHING_DEPENDS_ON_LAUNCH, "core.KnowsLaunch");
    }

    /** A component may use the shared packages, but no other component. */
    @Test
    void shouldFindAComponentThatKnowsAnother() throws ClassNotFoundException {
        ArchRule rule = ArchitectureTest.COMPONENTS_DO_NOT_KNOW_EACH_OTHER;
        JavaClasses component = new ClassFileImporter()
                .importClasses(Class.forName("io.nexusd.fixture.core.KnowsAFrontend"), SessionCalls.class);
        JavaClasses shared = new ClassFileImporter()
                .importClasses(Class.forName("io.nexusd.fixture.core.KnowsTheTransport"), ServerCall.class);
        assertThat(rule.evaluate(component).hasViolation()).isTrue();
        assertThat(rule.evaluate(shared).hasViolation()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MakesAServer", "MakesAClient"})
    void shouldFindAServerOrClientThatTheTransportDidNotMake(String name) throws ClassNotFoundException {
        assertViolated(ArchitectureTest.ONLY_TRANSPORT_MAKES_SERVERS_AND_CLIENTS, "core." + name);
    }

    @Test
    void shouldFindAClientThatNeedsTheDaemonOrAnotherLibrary() throws ClassNotFoundException {
        assertThat(ArchitectureTest.CLIENT_NEEDS_NO_PART_OF_THE_DAEMON
                        .evaluate(classes("io.nexusd.client.fixture.KnowsTheBus"))
                        .hasViolation())
                .isTrue();
        assertThat(ArchitectureTest.CLIENT_API_HAS_TYPES_OF_THE_JDK_ONLY
                        .evaluate(classes("io.nexusd.client.fixture.ReturnsAVertxType"))
                        .hasViolation())
                .isTrue();
    }

    @Test
    void shouldFindAPartOfTheMeshOrAFrontendThatKnowsAnother() throws ClassNotFoundException {
        JavaClasses mesh =
                classes("io.nexusd.fixture.mesh.gossip.KnowsTheDialer", "io.nexusd.mesh.dialer.DialerVerticle");
        assertThat(ArchitectureTest.MESH_COMPONENTS_DO_NOT_KNOW_EACH_OTHER
                        .evaluate(mesh)
                        .hasViolation())
                .isTrue();
        JavaClasses frontends =
                classes("io.nexusd.fixture.frontend.mqtt.KnowsHttp", "io.nexusd.frontend.http.HttpFrontend");
        assertThat(ArchitectureTest.FRONTENDS_DO_NOT_KNOW_EACH_OTHER
                        .evaluate(frontends)
                        .hasViolation())
                .isTrue();
    }

    @Test
    void shouldFindACoreThatKnowsLinksOrTopology() throws ClassNotFoundException {
        JavaClasses core = classes("io.nexusd.core.fixture.KnowsTheMesh");
        assertThat(Stream.of(
                        ArchitectureTest.THE_CORE_HAS_ONE_VIEW_OF_LINKS,
                        ArchitectureTest.ONLY_MESH_AND_CLUSTER_KNOW_WHETHER_THE_MESH_IS_SPARSE))
                .allMatch(rule -> rule.evaluate(core).hasViolation());
    }

    @Test
    void shouldFindAClusterLayerThatKnowsAUser() throws ClassNotFoundException {
        JavaClasses echo = classes("io.nexusd.core.cluster.echo.fixture.KnowsAUser");
        assertThat(Stream.of(
                        ArchitectureTest.THE_CLUSTER_LAYER_DOES_NOT_KNOW_ITS_USERS,
                        ArchitectureTest.THE_ECHO_ALGORITHM_IS_PURE))
                .allMatch(rule -> rule.evaluate(echo).hasViolation());
    }

    @Test
    void shouldFindAFeatureThatKnowsRoutingAndARowOutsideOfItsFeature() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.FEATURES_DO_NOT_KNOW_ROUTING, "core.session.KnowsRouting");
        assertThat(ArchitectureTest.FEATURES_BUILD_THEIR_ROWS
                        .evaluate(classes("io.nexusd.frontend.admin.fixture.BuildsARow"))
                        .hasViolation())
                .isTrue();
    }

    @Test
    void shouldFindAChangeOfAJobOutsideOfItsStore() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.ONLY_THE_STORE_CHANGES_A_JOB, "core.jobs.dispatch.ChangesAJob");
        assertViolated(
                ArchitectureTest.PACKAGES_OF_JOBS_HAVE_NO_CYCLES,
                "core.jobs.dispatch.ChangesAJob",
                "core.jobs.store.Job");
    }

    @Test
    void shouldFindAUseOfFormat1() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.ONLY_THE_JOB_NODE_KNOWS_FORMAT_1, "core.jobs.dispatch.UsesFormat1");
    }

    @Test
    void shouldFindACycleOfCliPackages() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.CLI_PACKAGES_HAVE_NO_CYCLES, "cli.one.KnowsTwo", "cli.two.KnowsOne");
    }

    @Test
    void shouldFindMisnamedAndOldStyleVerticles() throws ClassNotFoundException {
        assertViolated(ArchitectureTest.VERTICLES_ARE_NAMED_SO, "verticle.Misnamed");
        assertViolated(ArchitectureTest.NO_OLD_STYLE_VERTICLES, "verticle.OldStyleVerticle");
    }

    /** A new rule needs a class that violates it, and a test here. */
    @Test
    void shouldTestEveryRule() {
        JavaClasses tests = new ClassFileImporter().importClasses(ArchitectureTest.class, ArchitectureRulesTest.class);
        Set<String> tested = tests.get(ArchitectureRulesTest.class).getFieldAccessesFromSelf().stream()
                .map(access -> access.getTarget().getName())
                .collect(Collectors.toSet());
        assertThat(tests.get(ArchitectureTest.class).getFields())
                .filteredOn(field -> field.isAnnotatedWith(ArchTest.class))
                .extracting(JavaField::getName)
                .isNotEmpty()
                .isSubsetOf(tested);
    }

    private static void assertViolated(ArchRule rule, String... fixtures) throws ClassNotFoundException {
        String[] names =
                Stream.of(fixtures).map(name -> "io.nexusd.fixture." + name).toArray(String[]::new);
        assertThat(rule.evaluate(classes(names)).hasViolation()).isTrue();
    }

    private static JavaClasses fixture(String name) throws ClassNotFoundException {
        return classes("io.nexusd.fixture.core." + name);
    }

    private static JavaClasses classes(String... names) throws ClassNotFoundException {
        Class<?>[] classes = new Class<?>[names.length];
        for (int i = 0; i < names.length; i++) {
            classes[i] = Class.forName(names[i]);
        }
        return new ClassFileImporter().importClasses(classes);
    }
}
