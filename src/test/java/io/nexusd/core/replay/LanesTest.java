package io.nexusd.core.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Recovery.Progress;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Loss;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lane whose log is away while three live messages arrive, of which it has room for two. */
class LanesTest {
    private final Deque<Consumer<Found>> reads = new ArrayDeque<>();
    private final Lanes lanes =
            new Lanes((origin, after, awayNs, reply) -> reads.add(reply), (origin, after, found, isNewLoss) -> {});
    private final List<Envelope> live = List.of(message(1), message(2), message(3));
    private long nowNs;

    private static Envelope message(int number) {
        return Envelopes.of("m" + number, "t").numbered(number);
    }

    private void answer(Found found) {
        nowNs += 1_000_000_000L;
        lanes.request(nowNs);
        reads.remove().accept(found);
    }

    @BeforeEach
    void arrive() {
        lanes.open(live.get(0).source(), 0);
        answer(Found.nothing(Progress.AWAY, 0));
        int bytes = 2 * live.get(0).memoryBytes();
        live.forEach(message -> lanes.keep(message, bytes));
        assertThat(lanes.bytes()).isEqualTo(bytes);
    }

    @Test
    void shouldReleaseThemOnlyWhenTheLogIsLost() {
        answer(Found.nothing(Progress.AWAY, 0));
        assertThat(lanes.release(lanes.frontier())).isEmpty();

        answer(Found.lost(Loss.NODE_LOST, 0));

        assertThat(lanes.release(lanes.frontier())).isEqualTo(live.subList(0, 2));
        assertThat(lanes.bytes()).isZero();
    }

    @Test
    void shouldCountTheMemoryOfALaneUntilItCloses() {
        answer(Found.lost(Loss.NODE_LOST, 0));
        lanes.release(lanes.frontier());
        assertThat(lanes.overheadBytes()).isPositive();

        lanes.close();

        assertThat(lanes.overheadBytes()).isZero();
    }

    @Test
    void shouldForgetThemWhenTheLogIsRead() {
        answer(Found.nothing(Progress.LIVE, 3));
        answer(Found.nothing(Progress.LIVE, 3));

        assertThat(lanes.release(lanes.frontier())).isEmpty();
        assertThat(lanes.bytes()).isZero();
    }

    /** Opens the lane again from its start, for a session that has stored the last of the messages. */
    private void resumeWithStored(boolean awaitsLog) {
        lanes.restart();
        lanes.onStored(live.get(2), awaitsLog);
        answer(Found.nothing(Progress.AWAY, 0));
    }

    @Test
    void shouldHoldStoredMessagesUntilALogThatWasBrieflyAwayIsRead() {
        resumeWithStored(true);
        assertThat(lanes.isActive()).isTrue();
        assertThat(lanes.frontier()).isZero();

        answer(new Found(Progress.LIVE, live, 3, Optional.empty(), 0, 0, false));
        assertThat(lanes.release(lanes.frontier())).isEqualTo(live);
    }

    @Test
    void shouldNotWaitForALogWhoseMessagesWereAllStored() {
        resumeWithStored(false);

        assertThat(lanes.isActive()).isFalse();
    }

    @Test
    void shouldLetStoredMessagesPassALogThatStaysAway() {
        resumeWithStored(true);
        for (int second = 1; second < 30; second++) {
            answer(Found.nothing(Progress.AWAY, 0));
        }
        assertThat(lanes.isActive()).isTrue();

        answer(Found.nothing(Progress.AWAY, 0));
        assertThat(lanes.isActive()).isFalse();

        lanes.open(live.get(2).source(), 0);
        answer(Found.nothing(Progress.AWAY, 0));
        assertThat(lanes.isActive()).as("after a further interruption").isFalse();
    }

    @Test
    void shouldCountTheMemoryOfEachOriginOfStoredMessages() {
        lanes.clear();
        lanes.onStored(live.get(1), true);
        long bytes = lanes.bytes();
        lanes.onStored(live.get(2), true);
        assertThat(lanes.bytes()).isEqualTo(bytes).isPositive();
    }

    @Test
    void shouldNotWaitForAnOriginWithoutStoredMessages() {
        lanes.onStored(live.get(2), true);
        lanes.clear();
        lanes.open("other", 0);
        answer(Found.nothing(Progress.AWAY, 0));
        assertThat(lanes.isActive()).isFalse();
    }
}
