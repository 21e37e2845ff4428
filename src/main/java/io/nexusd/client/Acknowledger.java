package io.nexusd.client;

import java.util.List;

/** The receiver of the reports about the deliveries of one stream. May be called on any thread. */
interface Acknowledger {
    /** For subscriptions without acknowledgements. */
    Acknowledger NONE = new Acknowledger() {
        @Override
        public void acknowledge(ReceivedMessage message) {}

        @Override
        public void reject(ReceivedMessage message, long delayMs, String error) {}

        @Override
        public void extend(ReceivedMessage message, long limitMs) {}

        @Override
        public void limit(int concurrency, int prefetch, List<Long> released) {}
    };

    void acknowledge(ReceivedMessage message);

    /** Acknowledges a tracked job, with its result in the same request. */
    default void acknowledge(ReceivedMessage message, JobOutput result) {
        acknowledge(message);
    }

    /** States the progress of a tracked job. */
    default void progress(ReceivedMessage message, JobOutput progress) {}

    void reject(ReceivedMessage message, long delayMs, String error);

    /** Makes a message a dead letter. */
    default void giveUp(ReceivedMessage message, long delayMs, String error) {
        reject(message, delayMs, error);
    }

    /** Returns a message as if it had not been delivered. */
    default void release(ReceivedMessage message, long delayMs) {
        reject(message, delayMs, "");
    }

    /** Fails a delivery at its time limit. If its handler goes on, a second report follows. */
    default void timeOut(ReceivedMessage message, long delayMs, TimeLimits.Timeout timeout, boolean isRunning) {
        reject(message, delayMs, timeout.reason());
    }

    /** States the number of handlers that ignore their time limit. */
    default void countOverdue(int handlers) {}

    /** Restarts the time limit of a delivery; 0 stands for the limit of the subscription. */
    void extend(ReceivedMessage message, long limitMs);

    /** Follows a report of the application, which may block its thread afterwards. */
    default void flush() {}

    /** States how many deliveries the application takes, and returns unstarted ones in the same request, so that they do not come back. */
    void limit(int concurrency, int prefetch, List<Long> released);
}
