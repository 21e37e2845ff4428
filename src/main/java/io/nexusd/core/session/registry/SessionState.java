package io.nexusd.core.session.registry;

import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.resume.ResumeReplay;
import io.nexusd.telemetry.Meters;

/** The state of a session: whether it has a sink, and how long it lasts without one. */
public sealed interface SessionState {
    /** The session has a sink. */
    sealed interface Attached extends SessionState {
        SubscriberSink sink();
    }

    /** The session has no sink, queues its messages, and may be resumed. */
    sealed interface Detached extends SessionState {

        /** Whether the time to resume the session has passed. */
        boolean isOver(long nowNs);

        /** The reason for which its messages are then counted as dropped. */
        default Meters.Dropped outcome() {
            return Meters.Dropped.DISCONNECTED;
        }
    }

    /** The session is new or has ended. */
    record Inactive() implements SessionState {}

    /** A new session waits for the router. Nothing is written yet. */
    record Attaching(SubscriberSink sink) implements Attached {}

    /** The session waits until the router has looked up the retained messages. Nothing is written yet. */
    record Resuming(SubscriberSink sink) implements Attached {}

    /** The first event of a resumed session waits for the first pages of the origin logs. */
    record Recovering(SubscriberSink sink, ResumeReplay replay) implements Attached {}

    /** Messages are written. */
    record Streaming(SubscriberSink sink) implements Attached {}

    /** The application has paused the session. */
    record Paused(long untilNs) implements Detached {
        @Override
        public boolean isOver(long nowNs) {
            return untilNs - nowNs <= 0;
        }
    }

    /**
     * The stream was closed without an unsubscribe.
     *
     * @param left whether the application has closed it
     */
    record Lingering(boolean left, long untilNs) implements Detached {
        @Override
        public boolean isOver(long nowNs) {
            return untilNs - nowNs <= 0;
        }

        @Override
        public Meters.Dropped outcome() {
            return left ? Meters.Dropped.UNSUBSCRIBED : Meters.Dropped.DISCONNECTED;
        }
    }
}
