package io.nexusd.mesh.gossip;

import io.nexusd.model.Endpoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The network between simulated members. A write takes 1 to 10 ms. One in a hundred is lost and sent again after 200 ms, as TCP does, and
 * holds up the later ones. A split holds all writes between its sides.
 */
final class SimulatedNetwork {
    private static final int MAX_DELAY_MS = 10;
    private static final int RETRANSMISSION_MS = 200;
    private static final int WRITES_PER_LOSS = 100;

    final SimulatedClock clock = new SimulatedClock();
    final SplittableRandom random;
    final Map<Endpoint, SimulatedMember> listeners = new HashMap<>();
    /** Whether frames are encoded and decoded, which counts their bytes but makes a large mesh slow. */
    boolean encodes;

    long sentBytes;

    SimulatedNetwork(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean isLost() {
        return random.nextInt(WRITES_PER_LOSS) == 0;
    }

    long delayMs() {
        long delayMs = 1L + random.nextInt(MAX_DELAY_MS);
        for (long retransmissionMs = RETRANSMISSION_MS; isLost(); retransmissionMs *= 2) {
            delayMs += retransmissionMs;
        }
        return delayMs;
    }

    /** One direction of a connection. */
    final class Pipe {
        private final SimulatedMember from;
        private final SimulatedMember to;
        private final Deque<Runnable> held = new ArrayDeque<>(0);
        private long lastArrivalMs;
        private boolean isClosed;

        Pipe(SimulatedMember from, SimulatedMember to) {
            this.from = from;
            this.to = to;
        }

        void write(Runnable onArrival) {
            if (isPassable() && held.isEmpty()) {
                transmit(onArrival);
            } else if (held.add(onArrival) && held.size() == 1) {
                retransmitLater();
            }
        }

        private boolean isPassable() {
            return from.side == to.side;
        }

        private void transmit(Runnable onArrival) {
            lastArrivalMs = Math.max(lastArrivalMs, clock.nowMs() + delayMs());
            clock.after(lastArrivalMs - clock.nowMs(), () -> to.execute(onArrival));
        }

        private void retransmitLater() {
            clock.after(5 * RETRANSMISSION_MS, () -> {
                if (isPassable()) {
                    held.forEach(this::transmit);
                    held.clear();
                } else if (!isClosed) {
                    retransmitLater();
                }
            });
        }

        /** Gives up what a split holds. */
        void close() {
            isClosed = true;
        }
    }
}
