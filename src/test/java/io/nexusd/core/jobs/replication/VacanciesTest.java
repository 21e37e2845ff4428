package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.FakeVolumes;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Verdict.Vacancy;
import java.util.List;
import org.junit.jupiter.api.Test;

class VacanciesTest extends JobFixture {
    private final StandbyCopies copies = new StandbyCopies(parts);
    private final Vacancies vacancies = new Vacancies(
            parts, copies, new Replication(peers, () -> store, FakeVolumes::new, new Takeovers(disk)).standby());

    @Test
    void shouldOfferTheRoomAgainToAnOwnerThatHasYieldedInVain() {
        NodeId yielding = server("a");
        NodeId waiting = server("b");
        copies.apply(
                yielding, Copy.newBuilder().setFirst(true).setSerial(1).build(), List.of(job()), Long.MAX_VALUE, nowNs);
        vacancies.onDeclined(yielding);
        vacancies.onDeclined(waiting);
        vacancies.askToYield(waiting, any -> true);
        assertThat(vacancies.yields(yielding)).isTrue();
        vacancies.onDeclined(yielding);

        vacancies.tick(JOB_BYTES);

        assertThat(sentTo(yielding)).anyMatch(note -> note.getCopied().getVacancy() == Vacancy.FREED);
    }
}
