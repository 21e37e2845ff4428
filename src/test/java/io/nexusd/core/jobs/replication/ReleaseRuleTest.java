package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Digest;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.Stored;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each condition under which a node deletes open jobs. */
class ReleaseRuleTest extends JobFixture {
    private final NodeId owner = server("owner");
    private final NodeId replica = server("replica");
    private final Job job = admit(job());
    private final Segment segment = job.place().segment();
    private Assignment later = new Assignment(2, owner, Optional.of(replica));

    private SegmentDigest.Builder digest(Assignment assignment) {
        Head head = segment.head();
        return SegmentCodec.encode(new Digest(
                new Head(head.id(), assignment, head.size(), head.ended(), head.offered()),
                segment.bodies(),
                new long[] {segment.revision(0)},
                true,
                true));
    }

    private void ask(NodeId from, SegmentDigest.Builder digest) {
        replication.onNote(
                from,
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder().addDigests(digest))
                        .build(),
                List.of());
    }

    /** A node answers all requests. A change applies to each answer with a digest. */
    private void answer(NodeId from, Consumer<Stored.Builder> change) {
        for (Note note : sentTo(from)) {
            SegmentNote request = note.getSegments().getNote();
            Stored.Builder answer = Stored.newBuilder();
            if (request.getCompare().getDigestsCount() > 0) {
                change.accept(answer.addDigests(digest(later)));
            }
            if (request.hasCompare() || request.hasMerge()) {
                replication.onNote(
                        from,
                        SegmentNote.newBuilder()
                                .setSerial(request.getSerial())
                                .setStored(answer)
                                .build(),
                        List.of());
            }
        }
    }

    /** Learns the later assignment, and compares with both nodes a few times. */
    private boolean releases(NodeId deviating, Consumer<Stored.Builder> change) {
        settle();
        ask(owner, digest(later));
        for (int round = 0; round < 3; round++) {
            replication.tick();
            settle();
            List.of(owner, replica).forEach(node -> answer(node, node.equals(deviating) ? change : any -> {}));
            settle();
        }
        assertThat(segment.hasEnded(0)).isFalse();
        return !segment.hasJobs();
    }

    private boolean releases() {
        return releases(SELF, any -> {});
    }

    @Test
    void shouldDeleteWhatTheOwnerAndAnotherReplicaHaveAcknowledged() {
        assertThat(releases()).isTrue();
        assertThat(disk.bodies()).isEmpty();
    }

    static Stream<Arguments> flaws() {
        Map<String, Consumer<Stored.Builder>> flaws = new TreeMap<>(Map.of(
                "knows no such segment", Stored.Builder::clearDigests,
                "has failed to commit", answer -> answer.setFailed(true),
                "has not read its rows", answer -> answer.getDigestsBuilder(0).setUnread(true),
                "lacks the body", answer -> answer.getDigestsBuilder(0).clearBodies(),
                "lacks the status", answer -> answer.getDigestsBuilder(0).clearRevisions(),
                "lacks a part of the head",
                        answer -> answer.getDigestsBuilder(0).getHeadBuilder().clearOffered(),
                "has it in memory only", answer -> answer.getDigestsBuilder(0).setOnDisk(false),
                "has an earlier assignment",
                        answer -> answer.getDigestsBuilder(0).getHeadBuilder().setEpoch(1)));
        return flaws.entrySet().stream()
                .flatMap(flaw ->
                        Stream.of("owner", "replica").map(node -> Arguments.of(node, flaw.getKey(), flaw.getValue())));
    }

    @ParameterizedTest(name = "the {0} {1}")
    @MethodSource("flaws")
    void shouldKeepTheJobsUntilBothAcknowledgementsAreWhole(String node, String flaw, Consumer<Stored.Builder> change) {
        store.merge(job, JobStatus.due(1, 0, "", nowNs));
        assertThat(releases(new NodeId(node), change)).as(flaw).isFalse();
        assertThat(disk.bodies()).hasSize(1);
        assertThat(releases()).isTrue();
    }

    @Test
    void shouldTakeNoQuestionForAnAcknowledgement() {
        settle();
        List.of(owner, replica, owner, replica).forEach(node -> ask(node, digest(later)));
        settle();
        assertThat(segment.hasJobs()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheJobsWithoutAnotherReplica(boolean isReplica) {
        later = new Assignment(2, owner, Optional.of(SELF).filter(any -> isReplica));
        assertThat(releases()).isFalse();
    }

    @Test
    void shouldKeepTheJobsWhileOneOfThemRunsHere() {
        store.lease(job, SELF, 0);
        assertThat(releases()).isFalse();
        store.retry(job, JobStatus.NEW, false);
        assertThat(releases()).isTrue();
    }

    @Test
    void shouldKeepARowBesideJobsWithoutOneUntilOtherDisksHaveIt() {
        store.confirm(store.admit(job(), JobStore.Entry.UNWRITTEN, false));
        assertThat(releases(replica, answer -> answer.getDigestsBuilder(0).setOnDisk(false)))
                .isFalse();
    }
}
