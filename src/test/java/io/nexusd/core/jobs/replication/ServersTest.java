package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.ServerGreeting;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServersTest extends JobFixture {
    private Servers servers = start();

    private Servers start() {
        Servers next = new Servers(peers, disk, effects, rules);
        disk.rows(Table.SERVERS).forEach(next::restore);
        next.onRestored(false);
        next.onStarted();
        return next;
    }

    private void restart() {
        join();
        servers = start();
    }

    private NodeId meet(String name, String directory) {
        NodeId node = server(name);
        servers.onGreeting(
                node, ServerGreeting.newBuilder().setDirectory(directory).build());
        return node;
    }

    private NodeId meet(String name) {
        return meet(name, "directory of " + name);
    }

    private boolean isCurrent() {
        servers.review();
        return servers.isCurrent();
    }

    @Test
    void shouldKeepItsDirectoryAndWorkersThroughARestart() {
        assertThat(servers.isRestart()).isFalse();
        servers.setWorkers(3);
        restart();
        assertThat(servers.isRestart()).isTrue();
        assertThat(servers.directory()).isEqualTo("self");
        assertThat(servers.workers()).isEqualTo(3);
    }

    @Test
    void shouldWaitAMinuteForOneServerAndWarnOnce() {
        meet("a");
        restart();
        assertThat(servers.awaited()).containsExactly("a");
        assertAfter(5 * SECOND, () -> isCurrent() || !effects.events.isEmpty());
        assertAfter(55 * SECOND, this::isCurrent);
        assertThat(effects.events).singleElement().asString().contains("up to 60 s for the data directory of a,");
        restart();
        assertThat(isCurrent()).isTrue();
    }

    @Test
    void shouldWaitForSeveralServersAsLongAsForAHolder() {
        meet("a");
        meet("b");
        restart();
        assertThat(servers.away(false)).containsExactly("a", "b");
        assertAfter(10 * MINUTE, this::isCurrent);
    }

    @Test
    void shouldWaitNoLongerThanALowerSetting() {
        rules.holderWaitMs = 7 * SECOND;
        meet("a");
        restart();
        assertAfter(7 * SECOND, this::isCurrent);
    }

    @ParameterizedTest(name = "the other one was draining too: {0}")
    @CsvSource({"false, 10", "true, 1"})
    void shouldWaitLongerForAServerThatHasOutlastedItsDrain(boolean wasDraining, int minutes) {
        join();
        NodeId other = meet("a");
        peers.onDraining(SELF);
        if (wasDraining) {
            peers.onDraining(other);
        }
        servers.review();
        restart();
        pass(SECOND);
        servers.review();
        // A kill during the wait does not shorten the next one.
        restart();
        assertAfter(minutes * MINUTE, this::isCurrent);
    }

    @Test
    void shouldNotWaitForAServerThatHasEndedFirst() {
        assertThat(servers.onDown(meet("a"), false)).isTrue();
        assertThat(servers.onDown(server("without a disk"), false)).isFalse();
        restart();
        assertThat(isCurrent()).isTrue();
        assertThat(servers.away(false)).isEmpty();
        assertThat(servers.away(true)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory of a", "a new directory"})
    void shouldStopWaitingWhenTheServerReturns(String directory) {
        meet("a");
        restart();
        assertThat(servers.mayBeStarting()).isTrue();
        meet("a", directory);
        assertThat(isCurrent()).isTrue();
        assertThat(servers.mayBeStarting()).isFalse();
        assertThat(disk.rows(Table.SERVERS)).map(Row::key).containsExactly("", directory);
    }

    @Test
    void shouldRecognizeADirectoryThatReturnsUnderAnotherName() {
        meet("a");
        restart();
        meet("b", "directory of a");
        assertThat(isCurrent()).isTrue();
        restart();
        assertThat(servers.awaited()).containsExactly("b");
    }

    @Test
    void shouldNoticeTheReplacedDirectoryOfAServerThatWasRenamedWhileItRan() {
        TestPeers.rename(peers, meet("a"), "b");
        servers.review();
        restart();
        assertThat(servers.awaited()).containsExactly("b");
        meet("b", "a new directory");
        assertThat(isCurrent()).isTrue();
    }

    @Test
    void shouldExpectServersToStartWithinTwoSeconds() {
        meet("a");
        restart();
        assertAfter(2 * SECOND, () -> !servers.mayBeStarting());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBelieveOnlyAnEndThatFollowsItsOwnMeeting(boolean isLater) {
        long before = clock.next();
        meet("a");
        restart();
        servers.onGreeting(
                server("b"),
                ServerGreeting.newBuilder()
                        .setDirectory("b")
                        .putEnded("directory of a", isLater ? clock.next() : before)
                        .build());
        assertThat(isCurrent()).isEqualTo(isLater);
        assertThat(servers.greeting().containsEnded("directory of a")).isEqualTo(isLater);
    }

    @Test
    void shouldExpectADiskForAMinuteAndItsJobsAsLongAsAHolder() {
        NodeId other = meet("a");
        assertThat(List.of(servers.expectsDisk(node -> false), servers.mayReturn()))
                .containsOnly(false);
        peers.onDraining(other);
        assertThat(servers.expectsDisk(node -> false)).isTrue();
        assertThat(servers.expectsDisk(other::equals)).isFalse();
        servers.onDown(other, false);
        assertAfter(MINUTE, () -> !servers.expectsDisk(node -> false));
        assertAfter(9 * MINUTE, () -> !servers.mayReturn());
    }

    @ParameterizedTest
    @CsvSource({"59, false, true", "60, false, false", "1, true, false"})
    void shouldCountAServerAsStrandedThatIsKilledSoonAfterAnother(int seconds, boolean hasDrained, boolean isStranded) {
        NodeId second = meet("b");
        servers.onDown(meet("a"), false);
        pass(seconds * SECOND);
        if (hasDrained) {
            peers.onDraining(second);
        }
        servers.onDown(second, false);
        pass(10 * MINUTE - 1);
        assertThat(servers.stranded().contains("b")).isEqualTo(isStranded);
        pass(1);
        assertThat(servers.stranded()).isEmpty();
    }

    @Test
    void shouldForgetARetiredServerAtOnceAndAnotherAfterAMonth() {
        servers.onDown(meet("retired"), true);
        servers.onDown(meet("a"), false);
        pass(30 * DAY - 1);
        servers.review();
        assertThat(servers.away(true)).containsExactly("a");
        pass(2);
        servers.review();
        assertThat(servers.bytes()).isZero();
        assertThat(disk.rows(Table.SERVERS)).hasSize(1);
    }
}
