package io.nexusd;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import org.junit.jupiter.api.Test;

/** The rules of the daemon, applied to the daemon and the bridge together, and the rules of the bridge alone. */
@AnalyzeClasses(
        packages = "io.nexusd",
        importOptions = {ImportOption.DoNotIncludeTests.class, BridgeArchitectureTest.WithoutFixtures.class})
class BridgeArchitectureTest {
    /** Leaves out the jar with the tests of the daemon. */
    static final class WithoutFixtures implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static final ArchTests RULES_OF_THE_DAEMON = ArchTests.in(ArchitectureTest.class);

    @ArchTest
    static final ArchRule ENGINE_LIBRARIES_STAY_IN_THEIR_PACKAGES = noClasses()
            .that()
            .resideOutsideOfPackage("io.nexusd.bridge.nats..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.nats..");

    @ArchTest
    static final ArchRule THE_KAFKA_LIBRARY_STAYS_IN_ITS_PACKAGE = noClasses()
            .that()
            .resideOutsideOfPackage("io.nexusd.bridge.kafka..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.kafka..");

    @ArchTest
    static final ArchRule THE_BRIDGE_USES_NO_INTERNALS_OF_VERTX = noClasses()
            .that()
            .resideInAPackage("io.nexusd.bridge..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx..impl..", "io.vertx..internal..");

    @Test
    void shouldFindAClassThatKnowsTheLibraryOfAnEngine() throws ClassNotFoundException {
        assertViolated(ENGINE_LIBRARIES_STAY_IN_THEIR_PACKAGES, "KnowsAnEngine");
        assertViolated(THE_KAFKA_LIBRARY_STAYS_IN_ITS_PACKAGE, "KnowsKafka");
    }

    private static void assertViolated(ArchRule rule, String fixture) throws ClassNotFoundException {
        Class<?> type = Class.forName("io.nexusd.fixture.core." + fixture);
        assertThat(rule.evaluate(new ClassFileImporter().importClasses(type)).hasViolation())
                .isTrue();
    }
}
