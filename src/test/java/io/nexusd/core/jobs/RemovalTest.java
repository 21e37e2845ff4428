package io.nexusd.core.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every place at which a node removes a job. A new one has to be one of the four ends, or keep the job elsewhere. */
class RemovalTest {
    private static final JavaClasses JOBS = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackagesOf(Backlog.class);

    private static String place(JavaAccess<?> access) {
        return access.getOriginOwner().getSimpleName() + "."
                + access.getOrigin().getName();
    }

    private static Set<String> places(Removal.End end) {
        return Stream.of(Removal.values())
                .filter(removal -> removal.end() == end)
                .flatMap(removal -> JOBS.get(Removal.class).getField(removal.name()).getAccessesToSelf().stream())
                .filter(access -> !access.getOriginOwner().isEquivalentTo(Removal.class))
                .map(RemovalTest::place)
                .collect(Collectors.toSet());
    }

    private static Set<String> callers(Class<?> type, String... methods) {
        return JOBS.get(type).getCodeUnitAccessesToSelf().stream()
                .filter(call -> List.of(methods).contains(call.getName())
                        && !call.getOriginOwner().isEquivalentTo(type))
                .map(RemovalTest::place)
                .collect(Collectors.toSet());
    }

    @Test
    void shouldEndAConfirmedJobInFourWays() {
        assertThat(places(Removal.End.DONE)).containsOnly("Attempts.end");
        assertThat(places(Removal.End.LIFETIME)).containsOnly("Backlog.removeExpired", "Grants.lease");
        assertThat(places(Removal.End.OPERATOR))
                .containsOnly(
                        "GroupCensus.apply", "JobTask.change", "Intake.add", "Room.displace", "Room.dropOfLarger");
        assertThat(places(Removal.End.RETENTION))
                .containsOnly(
                        "JobRetention.tick",
                        "JobRetention.expire",
                        "JobRetention.evictGroups",
                        "Room.reclaim",
                        "DiskRoom.reserve",
                        "Eviction.take");
    }

    @Test
    void shouldOtherwiseRemoveOnlyWhatIsKeptElsewhereUnconfirmedOrUnreadable() {
        assertThat(places(Removal.End.NONE))
                .containsOnly(
                        "Attempts.end",
                        "Adoption.giveBack",
                        "Restoration.onAnswers",
                        "JobTask.change",
                        "Intake.settle",
                        "Intake.dropLate",
                        "Spill.offer",
                        "Spill.take");
        assertThat(callers(Backlog.class, "close", "detach", "stow"))
                .containsOnly(
                        "JobParcels.onPlaced",
                        "JobNode.takeStranded",
                        "JobTask.stepInMemory",
                        "Room.stow",
                        "KeyParcels.onPlaced");
        assertThat(callers(Spill.class, "remove", "visit"))
                .containsOnly("Backlog.purge", "Backlog.remove", "JobTask.advance", "Eviction.read", "DueJobs.advance");
    }
}
