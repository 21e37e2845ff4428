package io.nexusd.core.session.queue;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The reports to the router about credit and leases, combined for each turn of the event loop of the sessions. */
public final class LeaseReports {
    private final Vertx vertx;
    private final Bus bus;
    private final Map<Long, Integer> credits = new HashMap<>();
    private final Map<Long, Integer> overdue = new HashMap<>();
    private final List<Jobs.LeaseEnd> ends = new ArrayList<>();
    private final List<Jobs.Claimed> claims = new ArrayList<>();

    public LeaseReports(Vertx vertx, Bus bus) {
        this.vertx = vertx;
        this.bus = bus;
    }

    void onCredit(long handle, int jobs) {
        schedule();
        credits.put(handle, jobs);
    }

    void onOverdue(long handle, int handlers) {
        schedule();
        overdue.put(handle, handlers);
    }

    void onEnded(Jobs.LeaseEnd end) {
        schedule();
        ends.add(end);
    }

    void onClaimed(Jobs.Claimed claimed) {
        schedule();
        claims.add(claimed);
    }

    private void schedule() {
        if (claims.isEmpty() && credits.isEmpty() && ends.isEmpty() && overdue.isEmpty()) {
            vertx.runOnContext(v -> {
                bus.publish(Jobs.REPORTED, new Jobs.Reported(credits, ends, claims, overdue));
                overdue.clear();
                claims.clear();
                credits.clear();
                ends.clear();
            });
        }
    }
}
