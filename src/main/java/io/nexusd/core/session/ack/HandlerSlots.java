package io.nexusd.core.session.ack;

import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;

/** How many deliveries an application runs at a time, and how many more it takes in advance. Not thread-safe. */
final class HandlerSlots {
    private final AcknowledgementRules rules;
    private int concurrency;
    private int prefetch;
    private boolean isClosing;
    private int overdue;

    HandlerSlots(AcknowledgementRules rules) {
        this.rules = rules;
        concurrency = rules.concurrency();
    }

    /** A new stream begins. */
    void reset(int newConcurrency) {
        concurrency = newConcurrency;
        prefetch = 0;
        isClosing = false;
        overdue = 0;
    }

    void apply(Acknowledgement.LeaseChanges changes) {
        changes.concurrency().ifPresent(stated -> {
            isClosing = stated == 0;
            concurrency = isClosing ? concurrency : stated;
        });
        prefetch = changes.prefetch().orElse(prefetch);
    }

    void apply(Acknowledgement.HandlerNews handlers) {
        overdue = handlers.overdue().orElse(overdue);
        isClosing |= handlers.blockedAfter() > 0;
    }

    /** The number of handlers that ignore their time limit. */
    int overdue() {
        return overdue;
    }

    /** Whether the application has stated its concurrency. Otherwise each delivery counts as started. */
    boolean areStated() {
        return concurrency > 0;
    }

    int maxInFlight() {
        return rules.isDefaultWindow() ? Math.max(rules.maxInFlight(), concurrency) : rules.maxInFlight();
    }

    int running() {
        return areStated() ? concurrency : Integer.MAX_VALUE;
    }

    /** The number of deliveries that the application may have. */
    int window() {
        return isClosing ? 0 : areStated() ? Math.min(maxInFlight(), concurrency + prefetch) : maxInFlight();
    }
}
