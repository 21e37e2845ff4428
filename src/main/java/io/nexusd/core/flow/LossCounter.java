package io.nexusd.core.flow;

import io.nexusd.core.flow.BoundedQueue.Loss;
import io.nexusd.core.flow.BoundedQueue.Losses;
import io.nexusd.core.flow.BoundedQueue.Recovery;

/** The counts of the elements that a {@link BoundedQueue} has lost, in all and since the last report. Not thread-safe. */
final class LossCounter<E> {
    private Recovery<E> recovery = (element, loss) -> false;
    private long dropped;
    private long expired;
    private long reportedDropped;
    private long reportedExpired;

    void recoverWith(Recovery<E> newRecovery) {
        recovery = newRecovery;
    }

    void countDropped(E element) {
        dropped += recovery.recovers(element, Loss.DROPPED) ? 0 : 1;
    }

    void countLost() {
        dropped++;
    }

    void countExpired(E element) {
        expired += recovery.recovers(element, Loss.EXPIRED) ? 0 : 1;
    }

    Losses takeUnreported() {
        Losses losses = new Losses(dropped - reportedDropped, expired - reportedExpired);
        reportedDropped = dropped;
        reportedExpired = expired;
        return losses;
    }

    boolean hasUnreported() {
        return dropped != reportedDropped || expired != reportedExpired;
    }

    long dropped() {
        return dropped;
    }

    long expired() {
        return expired;
    }
}
