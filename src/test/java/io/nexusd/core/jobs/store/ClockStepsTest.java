package io.nexusd.core.jobs.store;

import static io.nexusd.model.JobHeaders.DELAY_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockStepsTest extends JobFixture {
    private final JobCopy ofEarlierProcess = job(GROUP, delayed(HOUR + 1), DELAY_MS, "3600000");
    private final ClockSteps steps = new ClockSteps(parts);

    private JobCopy atTimeOfDay() {
        return job(
                GROUP,
                delayed(HOUR + 1),
                JobHeaders.DELIVER_AT,
                Instant.ofEpochMilli(disk.wallMs() + HOUR).toString());
    }

    private void step(long ms) {
        disk.stepMs += ms;
        steps.onStep(ms);
    }

    private long shiftMs(JobStatus status) {
        return status.delayMs(nowNs) - HOUR - 1;
    }

    @ParameterizedTest
    @CsvSource({"100, 0, 0", "101, -101, 0", "-100, 0, 0", "-101, 101, 101"})
    void shouldMoveTimesOfDayAndDelaysThatAWrongClockHasShortened(long stepMs, long ofTime, long ofEarlier) {
        List<Job> jobs = Stream.of(
                        atTimeOfDay(),
                        ofEarlierProcess,
                        job(GROUP, delayed(HOUR + 1), DELAY_MS, "3600000"),
                        new JobCopy(GROUP, atTimeOfDay().message(), JobStatus.due(1, HOUR + 1, "", nowNs)))
                .map(this::admit)
                .toList();
        step(stepMs);
        assertThat(jobs).map(job -> shiftMs(job.status())).containsExactly(ofTime, ofEarlier, 0L, 0L);
    }

    @Test
    void shouldCorrectAllRowsEvenAfterAFailedRead() {
        Stream.generate(this::atTimeOfDay).limit(4).forEach(this::spill);
        spill(ofEarlierProcess);
        settle();
        step(MINUTE);
        steps.advance();
        disk.setFailing(true);
        readPages(steps::advance);
        disk.setFailing(false);
        steps.tick();
        readPages(steps::advance);
        assertThat(stored(GROUP))
                .map(job -> shiftMs(job.status()))
                .containsExactly(0L, -MINUTE, -MINUTE, -MINUTE, -MINUTE);
    }

    @Test
    void shouldCorrectJobsThatAreLoadedAfterTheStep() {
        JobCopy first = atTimeOfDay();
        JobCopy second = atTimeOfDay();
        spill(ofEarlierProcess);
        step(MINUTE);
        Job before = admit(first);
        steps.advance();
        assertThat(shiftMs(before.status())).isEqualTo(-MINUTE);
        Job during = admit(second);
        readPages(steps::advance);
        assertThat(shiftMs(during.status())).isEqualTo(-MINUTE);
    }
}
