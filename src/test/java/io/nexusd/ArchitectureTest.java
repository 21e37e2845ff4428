package io.nexusd;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.nexusd.cli.CliException;
import io.nexusd.cli.SecurityOptions;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.proto.views.MeshReport;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.VerticleBase;

/**
 * The layout of the packages: {@code model} below everything, then the shared packages, then the components, which never import each
 * other, and {@code launch} on top.
 */
@AnalyzeClasses(packages = "io.nexusd", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String[] COMPONENTS = {
        "io.nexusd.config..",
        "io.nexusd.mesh.discovery..",
        "io.nexusd.mesh.dialer..",
        "io.nexusd.mesh.link..",
        "io.nexusd.mesh.gossip..",
        "io.nexusd.core..",
        "io.nexusd.frontend..",
        "io.nexusd.tracing..",
        "io.nexusd.systemd..",
        "io.nexusd.storage..",
        "io.nexusd.cli..",
        "io.nexusd.bench..",
        "io.nexusd.certs..",
        "io.nexusd.demo..",
        "io.nexusd.client..",
        "io.nexusd.bridge..",
    };

    private static final String[] SHARED = {
        "io.nexusd.model..",
        "io.nexusd.bus..",
        "io.nexusd.telemetry..",
        "io.nexusd.security..",
        "io.nexusd.codec..",
        "io.nexusd.transport..",
        "io.nexusd.core.cluster.echo..",
        "io.nexusd.core.flow..",
        "io.nexusd.core.memory..",
        "io.nexusd.proto.."
    };

    /** The generated messages, except for the control messages that all layers share (ADR 280). */
    private static final DescribedPredicate<JavaClass> WIRE_MESSAGES = resideInAnyPackage("io.nexusd.proto..")
            .and(DescribedPredicate.not(resideInAnyPackage(
                    "io.nexusd.proto.admin..",
                    "io.nexusd.proto.jobs..",
                    "io.nexusd.proto.mqtt..",
                    "io.nexusd.proto.notes..",
                    "io.nexusd.proto.survey..",
                    "io.nexusd.proto.views..")));

    @ArchTest
    static final ArchRule MODEL_KNOWS_NOTHING_ABOVE_IT = noClasses()
            .that()
            .resideInAPackage("io.nexusd..model..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.vertx..",
                            "io.netty..",
                            "com.google.protobuf..",
                            "io.nexusd.bus..",
                            "io.nexusd.telemetry..",
                            "io.nexusd.codec..",
                            "io.nexusd.transport..")
                    .or(WIRE_MESSAGES));

    @ArchTest
    static final ArchRule CODECS_DO_NOT_KNOW_THE_TRANSPORT = noClasses()
            .that()
            .resideInAPackage("io.nexusd..codec..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.transport..");

    @ArchTest
    static final ArchRule TELEMETRY_DOES_NOT_KNOW_THE_BUS = noClasses()
            .that()
            .resideInAPackage("io.nexusd..telemetry..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.bus..");

    @ArchTest
    static final ArchRule READ_MODEL_HAS_NO_ENCODING = noClasses()
            .that()
            .resideInAPackage("io.nexusd..admin.inspect..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.nexusd.transport..", "io.vertx.core.json..", "io.vertx.core.http..")
                            .or(WIRE_MESSAGES));

    @ArchTest
    static final ArchRule CORE_KNOWS_NO_PROTOCOL = noClasses()
            .that()
            .resideInAPackage("io.nexusd..core..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.nexusd.frontend..",
                            "io.nexusd.transport..",
                            "io.grpc..",
                            "io.vertx.grpc..",
                            "io.vertx.core.http..")
                    .or(WIRE_MESSAGES));

    @ArchTest
    static final ArchRule SESSIONS_DO_NOT_KNOW_ROUTING = noClasses()
            .that()
            .resideInAnyPackage("io.nexusd..core.session..", "io.nexusd..core.flow..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.nexusd.core.routing..", "io.nexusd.core.store..", "io.nexusd.core.retained..");

    /** The router creates the features, which state what they need of it as interfaces of their own. */
    @ArchTest
    static final ArchRule FEATURES_DO_NOT_KNOW_ROUTING = noClasses()
            .that()
            .resideOutsideOfPackages("io.nexusd.core.routing..", "io.nexusd.launch..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.core.routing..");

    @ArchTest
    static final ArchRule FEATURES_BUILD_THEIR_ROWS = noClasses()
            .that()
            .resideInAPackage("io.nexusd.frontend.admin..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io.nexusd.proto.*\\.(JobGroup|GroupLoad|Durable|MqttClient)\\$Builder");

    /** The rest of the jobs reaches rows of format 1 only through what {@code JobNode} wires. */
    @ArchTest
    static final ArchRule ONLY_THE_JOB_NODE_KNOWS_FORMAT_1 = noClasses()
            .that()
            .resideOutsideOfPackage("io.nexusd.core.jobs.format1..")
            .and()
            .doNotBelongToAnyOf(JobNode.class)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.core.jobs.format1..");

    /** A sealed interface and its implementations name each other, which is no cycle of design. */
    @ArchTest
    static final ArchRule CLASSES_OF_SESSIONS_HAVE_NO_CYCLES = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    String outermost = type.getName().replaceFirst("\\$.*", "");
                    return type.getPackageName().contains(".core.session") && !outermost.endsWith(".SubscriberEvent")
                            ? SliceIdentifier.of(outermost)
                            : SliceIdentifier.ignore();
                }

                @Override
                public String getDescription() {
                    return "the classes of core.session";
                }
            })
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule PACKAGES_OF_SESSIONS_HAVE_NO_CYCLES = slices().matching("io.nexusd..core.(**)")
            .that(DescribedPredicate.describe(
                    "belong to sessions", slice -> slice.getNamePart(1).startsWith("session")))
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule PACKAGES_OF_JOBS_HAVE_NO_CYCLES = slices().matching("io.nexusd..core.(**)")
            .that(DescribedPredicate.describe(
                    "belong to jobs", slice -> slice.getNamePart(1).startsWith("jobs")))
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule ONLY_THE_STORE_CHANGES_A_JOB = noClasses()
            .that()
            .haveNameNotMatching(".*\\.jobs\\.store\\.(Job|JobStore|JobTable|JobRows|GroupQueue|KeyQueues|LeaseWrites)")
            .should()
            .setFieldWhere(DescribedPredicate.describe(
                    "it belongs to a job",
                    access -> access.getTargetOwner().getName().endsWith(".jobs.store.Job")))
            .orShould()
            .callMethodWhere(DescribedPredicate.describe(
                    "it moves a job",
                    call -> call.getTarget()
                            .getFullName()
                            .matches(".*\\.jobs\\.store\\.(JobTable|GroupQueue)\\.(add|move|rest|close)\\(.*")));

    @ArchTest
    static final ArchRule A_MAILBOX_KEEPS_ITS_PARTS = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Mailbox|Backlog|CatchUp|DeliveryQueue|AcknowledgedDeliveries|GroupWorker"
                    + "|DurableSubscription|SinkWriter|Pager|SessionMemory)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    ".*\\.core\\.session\\.(\\w+\\.)?(Backlog|CatchUp|DeliveryQueue|AcknowledgedDeliveries|GroupWorker"
                            + "|DurableSubscription)");

    /** The rest of the core asks {@code NotePeers}. */
    @ArchTest
    static final ArchRule THE_CORE_HAS_ONE_VIEW_OF_LINKS = noClasses()
            .that()
            .resideInAPackage("io.nexusd.core..")
            .and()
            .resideOutsideOfPackage("io.nexusd.core.cluster..")
            .should()
            .accessTargetWhere(
                    JavaAccess.Predicates.target(nameMatching("LINK_UP|LINK_DOWN|DIAL_REFUSED|PEER_SUSPECTED")));

    /** {@link MeshReport} only tells operators what the tables of the nodes show. */
    @ArchTest
    static final ArchRule ONLY_MESH_AND_CLUSTER_KNOW_WHETHER_THE_MESH_IS_SPARSE = noClasses()
            .that()
            .resideInAnyPackage("io.nexusd.core..", "io.nexusd.frontend..")
            .and()
            .resideOutsideOfPackage("io.nexusd.core.cluster..")
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(nameMatching("(?i).*sparse.*"))
                    .and(not(JavaAccess.Predicates.targetOwner(type(MeshReport.Builder.class)))));

    @ArchTest
    static final ArchRule THE_CLUSTER_LAYER_DOES_NOT_KNOW_ITS_USERS = noClasses()
            .that()
            .resideInAPackage("io.nexusd.core.cluster..")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("io.nexusd.core..").and(not(resideInAPackage("io.nexusd.core.cluster.."))));

    /** Router, gossip and admin port share it, and must not meet through it. */
    @ArchTest
    static final ArchRule THE_ECHO_ALGORITHM_IS_PURE = classes()
            .that()
            .resideInAPackage("io.nexusd.core.cluster.echo..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.nexusd.core.cluster.echo..", "io.nexusd.model..", "java..");

    /** The package is shared by subscribers and peers. */
    @ArchTest
    static final ArchRule FLOW_DOES_NOT_KNOW_SESSIONS = noClasses()
            .that()
            .resideInAPackage("io.nexusd..core.flow..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.core.session..");

    @ArchTest
    static final ArchRule PROTOBUF_ONLY_IN_CODECS_AT_THE_EDGES_AND_IN_CLIENTS = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.nexusd.proto..",
                    "io.nexusd.codec..",
                    "io.nexusd.transport.grpc..",
                    "io.nexusd.frontend..",
                    "io.nexusd.mesh.link..",
                    "io.nexusd.transport.http..",
                    "io.nexusd.mesh.gossip..",
                    "io.nexusd.core..",
                    "io.nexusd.mesh.dialer..",
                    "io.nexusd.cli..",
                    "io.nexusd.bench..",
                    "io.nexusd.demo..",
                    "io.nexusd.client..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("com.google.protobuf..").or(WIRE_MESSAGES));

    /** Applications get the client without the daemon, see clients/java/client/pom.xml. */
    @ArchTest
    static final ArchRule CLIENT_NEEDS_NO_PART_OF_THE_DAEMON = classes()
            .that()
            .resideInAPackage("io.nexusd.client..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.nexusd.client..",
                    "io.nexusd.model..",
                    "io.nexusd.codec..",
                    "io.nexusd.security..",
                    "io.nexusd.transport..",
                    "io.nexusd.proto.sidecar..",
                    "com.fasterxml.jackson.core..",
                    "com.fasterxml.jackson.databind..",
                    "tools.jackson.databind..",
                    "io.opentelemetry.api..",
                    "io.opentelemetry.context..",
                    "com.google.protobuf..",
                    "io.vertx..",
                    "org.slf4j..",
                    "java..");

    /** Applications compile against the JDK alone. */
    @ArchTest
    static final ArchRule CLIENT_API_HAS_TYPES_OF_THE_JDK_ONLY = methods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(resideInAPackage("io.nexusd.client..").and(modifier(JavaModifier.PUBLIC)))
            .should(new ArchCondition<>("use types of the JDK and the client") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    method.getAllInvolvedRawTypes().stream()
                            .map(JavaClass::getBaseComponentType)
                            .filter(type -> !type.isPrimitive()
                                    && !type.getPackageName().startsWith("java.")
                                    && !(type.getPackageName().equals("io.nexusd.client")
                                            && type.getModifiers().contains(JavaModifier.PUBLIC)))
                            .forEach(type -> events.add(SimpleConditionEvent.violated(
                                    method, method.getFullName() + " has the type " + type.getName())));
                }
            });

    @ArchTest
    static final ArchRule NOTHING_DEPENDS_ON_LAUNCH = noClasses()
            .that()
            .resideOutsideOfPackages("io.nexusd.launch..", "io.nexusd.bridge.launch..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nexusd.launch..");

    @ArchTest
    static final ArchRule COMPONENTS_DO_NOT_KNOW_EACH_OTHER = slices().matching("io.nexusd.(*)..")
            .namingSlices("$1")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(alwaysTrue(), resideInAnyPackage(SHARED))
            .ignoreDependency(resideInAPackage("io.nexusd.launch.."), resideInAnyPackage(COMPONENTS))
            // The bridge is a second program, which loads its configuration and starts as the daemon does.
            .ignoreDependency(resideInAPackage("io.nexusd.bridge.config.."), resideInAPackage("io.nexusd.config.."))
            .ignoreDependency(
                    resideInAPackage("io.nexusd.bridge.launch.."),
                    resideInAnyPackage("io.nexusd.launch..", "io.nexusd.demo.."))
            .ignoreDependency(
                    resideInAPackage("io.nexusd.frontend.."),
                    resideInAnyPackage("io.nexusd.core.session..", "io.nexusd.core.publish.."))
            // Programs that use the Java client like any other application.
            .ignoreDependency(
                    resideInAnyPackage(
                            "io.nexusd.cli..", "io.nexusd.bench..", "io.nexusd.demo..", "io.nexusd.bridge.."),
                    resideInAPackage("io.nexusd.client").and(modifier(JavaModifier.PUBLIC)))
            .ignoreDependency(resideInAPackage("io.nexusd.bench.."), type(CliException.class))
            .ignoreDependency(resideInAPackage("io.nexusd.bench.."), type(SecurityOptions.class));

    /** Discovery, dialer, gossip and link talk over the bus alone. */
    @ArchTest
    static final ArchRule MESH_COMPONENTS_DO_NOT_KNOW_EACH_OTHER =
            slices().matching("io.nexusd..mesh.(*)..").should().notDependOnEachOther();

    /** They are connected in {@code launch.sidecar}. */
    @ArchTest
    static final ArchRule FRONTENDS_DO_NOT_KNOW_EACH_OTHER =
            slices().matching("io.nexusd..frontend.(*)..").should().notDependOnEachOther();

    /** The options of connections, such as TLS, are set in one place. */
    @ArchTest
    static final ArchRule ONLY_TRANSPORT_MAKES_SERVERS_AND_CLIENTS = noClasses()
            .that()
            .resideOutsideOfPackage("io.nexusd.transport..")
            .should()
            .callMethodWhere(target(nameMatching("(create|http)(Http|Net|Web)?(Server|Client).*|server|client"))
                    .and(target(owner(
                            resideInAnyPackage("io.vertx.core", "io.vertx.grpc.server", "io.vertx.grpc.client")))));

    @ArchTest
    static final ArchRule CLI_PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.nexusd..cli.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule VERTICLES_ARE_NAMED_SO = classes()
            .that()
            .areAssignableTo(VerticleBase.class)
            .should()
            .haveSimpleNameEndingWith("Verticle")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule NO_OLD_STYLE_VERTICLES =
            noClasses().should().beAssignableTo(AbstractVerticle.class).allowEmptyShould(true);
}
