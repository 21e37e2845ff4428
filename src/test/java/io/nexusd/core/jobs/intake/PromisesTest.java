package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Submission;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PromisesTest extends JobFixture {
    private final NodeId sender = server("sender");
    private final Promises promises = new Promises(peers);
    private final JobCopy job = job();

    private static Submission numbered(long number) {
        return Submission.newBuilder().setPromise(number).setPrincipal("shop").build();
    }

    @Test
    void shouldCoverOnlyAJobOfItsSenderAndGroupThatIsNoLarger() {
        assertThat(promises.covers(sender, numbered(1), job)).isFalse();
        promises.add(sender, numbered(1), job, true);
        assertThat(promises.covers(sender, numbered(1), job())).isTrue();
        assertThat(promises.covers(sender, numbered(2), job)).isFalse();
        assertThat(promises.covers(SELF, numbered(1), job)).isFalse();
        assertThat(promises.covers(sender, numbered(1), job(OTHER, JobStatus.NEW)))
                .isFalse();
        assertThat(promises.covers(sender, numbered(1), large(2))).isFalse();
    }

    @Test
    void shouldHoldRoomOnceForEachJobThatDoesNotWait() {
        promises.add(sender, numbered(1), job, true);
        promises.add(sender, numbered(1), job, true);
        promises.add(sender, numbered(2), job(OTHER, JobStatus.NEW), true);
        promises.add(sender, numbered(3), job, false);
        assertThat(promises.promised(GROUP)).isEqualTo(new Admissions.Promised(bytes(2), bytes(1)));
        assertThat(promises.bytesOf("shop")).isEqualTo(bytes(2));
        assertThat(promises.bytes()).isEqualTo(3 * 160);
        promises.remove(sender, 1);
        assertThat(promises.promised(GROUP)).isEqualTo(new Admissions.Promised(bytes(1), 0));
    }

    @Test
    void shouldEndWithItsSenderOrAfterTwentySeconds() {
        promises.add(sender, numbered(1), job, true);
        promises.add(SELF, numbered(1), job, true);
        promises.expire();
        assertThat(promises.bytesOf("shop")).isEqualTo(bytes(2));
        TestPeers.remove(peers, sender);
        promises.expire();
        assertThat(promises.bytesOf("shop")).isEqualTo(bytes(1));
        assertAfter(20 * SECOND, () -> {
            promises.expire();
            return promises.bytes() == 0;
        });
    }

    @Test
    void shouldKeepAtMost65536Promises() {
        LongStream.rangeClosed(1, 65_537).forEach(number -> promises.add(sender, numbered(number), job, false));
        assertThat(promises.covers(sender, numbered(65_536), job)).isTrue();
        assertThat(promises.covers(sender, numbered(65_537), job)).isFalse();
    }
}
