package io.nexusd.core.jobs.replication;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestorationTest extends DispatchFixture {
    private final Restoration restoration = new Restoration(parts, paging, takeovers);

    private void start(int jobs, String... predecessors) {
        for (int i = 0; i < predecessors.length; i++) {
            disk.put(Table.PROCESSES, "", i + 1, Bytes.utf8(predecessors[i]), null);
        }
        IntStream.rangeClosed(1, jobs).forEach(row -> disk.put(Table.JOBS, GROUP, row, Bytes.EMPTY, message()));
        disk.rows(Table.PROCESSES).forEach(restoration::addProcess);
        restoration.begin();
        restoration.addJobs(disk.extents(Table.JOBS, ""));
        restoration.storeProcess();
        restoration.onStarted();
    }

    private boolean advance() {
        return restoration.advance(() -> false);
    }

    private void answer(long through) {
        restoration.onSucceeded(
                peer,
                Wire.Succeeded.newBuilder()
                        .setId(lastTo(peer).getReturned().getId())
                        .setThrough(through)
                        .build());
        assertThat(advance()).isFalse();
        readPages(true, () -> {});
    }

    private List<String> processes() {
        return disk.rows(Table.PROCESSES).stream()
                .map(row -> row.number() + row.state().toUtf8String())
                .toList();
    }

    @Test
    void shouldWaitForTheMeshAtTheFirstStart() {
        start(0);
        assertThat(restoration.isRestart()).isFalse();
        assertThat(restoration.isCleared()).isFalse();
        join();
        assertThat(restoration.isCleared()).isTrue();
    }

    @Test
    void shouldForgetPredecessorsWithoutJobsAndRegisterWithAStandby() {
        start(0, "old");
        assertThat(restoration.isRestart()).isTrue();
        assertThat(processes()).containsExactly("2");
        assertThat(advance()).isFalse();
        restoration.noteStandby();
        assertThat(processes()).containsExactly("2self");
    }

    @Test
    void shouldKeepTheLatestPredecessors() {
        start(1, Collections.nCopies(40, "old").toArray(String[]::new));
        assertThat(processes()).hasSize(33).startsWith("9old");
    }

    @Test
    void shouldAskAgainForEachNewMemberWhileFoundJobsAreOpen() {
        NodeId stale = server("old");
        start(3, "old", "");
        join();
        assertThat(restoration.advance(() -> true)).isTrue();
        assertThat(sentTo(peer)).isEmpty();
        advance();
        assertThat(restoration.isCleared()).isFalse();
        assertThat(sentTo(stale)).isEmpty();
        answer(1);
        assertThat(restoration.isCleared()).isTrue();
        assertThat(store.all()).hasSize(2);
        restoration.addTakeover(new Row(Table.TAKEOVERS, "old", 0, RowStates.encode(3), Optional.empty()));
        restoration.onMet();
        assertThat(advance()).isTrue();
        answer(0);
        assertThat(store.all()).isEmpty();
        restoration.onMet();
        assertThat(advance()).isFalse();
    }
}
