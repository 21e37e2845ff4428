package io.nexusd.core.jobs.store;

import java.util.ArrayList;
import java.util.List;

/**
 * The rows of the jobs that operators retry or move. That of a successor takes the place of its predecessor's in one commit, once the standby
 * has committed the successor. Does no I/O. Not thread-safe.
 */
final class Successions {
    /** The jobs of one step. */
    static final class Exchange {
        final List<Job> added;
        private final List<Job> replaced;

        private Exchange(List<Job> replaced, List<Job> added) {
            this.replaced = replaced;
            this.added = added;
        }
    }

    private final JobRows rows;
    private final List<Job> successors = new ArrayList<>();
    private final List<Exchange> unwritten = new ArrayList<>();

    Successions(JobRows rows) {
        this.rows = rows;
    }

    void add(Job successor) {
        successors.add(successor);
    }

    /** Pairs the successors since the last call with their predecessors, which are still open. */
    Exchange begin(List<Job> replaced) {
        Exchange exchange = new Exchange(replaced, List.copyOf(successors));
        successors.clear();
        unwritten.add(exchange);
        if (replaced.stream().anyMatch(job -> job.state == Job.State.UNCONFIRMED)) {
            // Such a job may have no row yet, and be all that continues an earlier one.
            writeAll();
        }
        return exchange;
    }

    void write(Exchange exchange) {
        if (unwritten.remove(exchange)) {
            exchange.replaced.forEach(rows::remove);
            exchange.added.forEach(rows::write);
        }
    }

    void writeAll() {
        List.copyOf(unwritten).forEach(this::write);
    }

    /** The number of rows that outlast their jobs until an exchange is written. */
    long staleRows() {
        return unwritten.stream()
                .mapToLong(exchange -> exchange.replaced.size())
                .sum();
    }
}
