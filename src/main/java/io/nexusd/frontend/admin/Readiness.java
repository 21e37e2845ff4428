package io.nexusd.frontend.admin;

import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Links.Isolation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Whether this node should get traffic, and every reason if not. A node without peers can be ready. */
final class Readiness {
    private final Set<ListenerRole> missing = EnumSet.of(ListenerRole.MESH, ListenerRole.APP);
    private boolean started;
    private boolean firstRoundDone;
    private boolean draining;
    private boolean awaitsRules;
    private boolean readsJobs;
    private Isolation isolation = Isolation.NONE;
    private List<String> stuckLoops = List.of();

    void bound(ListenerRole listener) {
        missing.remove(listener);
    }

    void started() {
        started = true;
    }

    void firstRoundDone() {
        firstRoundDone = true;
    }

    void awaitsRules(boolean awaits) {
        awaitsRules = awaits;
    }

    void readsJobs(boolean reads) {
        readsJobs = reads;
    }

    void isolated(Isolation now) {
        isolation = now;
    }

    void draining() {
        draining = true;
    }

    void stuck(List<String> loops) {
        stuckLoops = loops;
    }

    boolean isReady() {
        return reasons().isEmpty();
    }

    /** The reasons why the node is not ready; empty when it is. */
    List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        missing.forEach(listener -> reasons.add(listener.name().toLowerCase(Locale.ROOT) + " listener is not bound"));
        if (missing.isEmpty() && !started) {
            reasons.add("starting");
        }
        if (!firstRoundDone) {
            reasons.add("first discovery round is not complete");
        }
        if (readsJobs) {
            reasons.add("stored jobs are being read");
        }
        if (awaitsRules) {
            reasons.add("no server has sent the access rules");
        }
        // A sidecar that its servers refuse stays ready, so that its application starts and reports the reason.
        if (isolation.kind() == Isolation.Kind.INVALID_CERTIFICATE) {
            reasons.add(isolation.reason());
        }
        if (draining) {
            reasons.add("draining");
        }
        stuckLoops.forEach(loop -> reasons.add("the event loop of " + loop + " is blocked"));
        return reasons;
    }
}
