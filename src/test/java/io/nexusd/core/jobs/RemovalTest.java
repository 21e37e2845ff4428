package io.nexusd.core.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.store.JobStore;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every place at which a node removes a job. A new one has to be one of the four ends, or keep the job elsewhere. */
class RemovalTest {
    private static final JavaClasses JOBS = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackagesOf(JobNode.class);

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
        assertThat(places(Removal.End.DONE)).containsOnly("JobStore.complete");
        assertThat(places(Removal.End.LIFETIME)).containsOnly("JobStore.tick", "Grants.next", "Answers.answerOpen");
        assertThat(places(Removal.End.OPERATOR))
                .containsOnly(
                        "JobChanges.purge",
                        "JobStore.drop",
                        "JobStore.cancel",
                        "Answers.cancel",
                        "Answers.answerOpen",
                        "Ending.of",
                        "JobTask.change",
                        "Batch.add",
                        "Room.displace",
                        "Room.dropOfLarger");
        assertThat(places(Removal.End.RETENTION)).containsOnly("JobRetention.expireFailed", "JobRetention.expire");
    }

    @Test
    void shouldOtherwiseRemoveOnlyWhatIsKeptElsewhereUnconfirmedOrUnreadable() {
        assertThat(places(Removal.End.NONE))
                .containsOnly(
                        "JobStore.complete",
                        "JobStore.onEnded",
                        "JobStore.yieldToTwin",
                        "OwnedSegments.update",
                        "OwnedSegments.countLeaving",
                        "JobTask.change",
                        "JobTask.yieldToTwin",
                        "JobChanges.moveDeferred",
                        "Batch.settle",
                        "Intake.dropLate",
                        "JobOutlet.damaged");
        assertThat(callers(JobStore.class, "end", "replace", "dropUnloaded"))
                .containsOnly(
                        "JobTask.onRead",
                        "JobChanges.moveDeferred",
                        "Purges.onRead",
                        "Answers.cancel",
                        "Answers.answerOpen");
        assertThat(callers(Replication.class, "end"))
                .containsOnly("JobStore.end", "JobStore.endReserved", "JobStore.dropUnloaded", "Outcomes.tick");
        assertThat(callers(Replication.class, "endReported")).containsOnly("JobStore.end");
        assertThat(callers(SegmentTable.class, "end", "endInMemory", "close", "finish", "release"))
                .containsOnly(
                        "Replication.end",
                        "DeferredEnds.add",
                        "OpenSegments.close",
                        "Assignments.visit",
                        "Assignments.follow");
        assertThat(callers(Segment.class, "end", "forget"))
                .containsOnly(
                        "SegmentTable.end",
                        "SegmentTable.endInMemory",
                        "SegmentTable.close",
                        "SegmentTable.release",
                        "SegmentReader.check");
    }
}
