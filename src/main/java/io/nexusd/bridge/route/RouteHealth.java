package io.nexusd.bridge.route;

import io.nexusd.bridge.route.RouteStatus.Phase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The phase of a route, with one log line for each change. Written by the thread of the route, read by any. */
final class RouteHealth {
    /** The phase and its problem, empty if there is none. */
    record State(Phase phase, String problem) {}

    private static final Logger LOG = LoggerFactory.getLogger(RouteHealth.class);

    private final String route;
    private volatile State state = new State(Phase.CONNECTING, "is not connected yet");

    RouteHealth(String route) {
        this.route = route;
    }

    State state() {
        return state;
    }

    /** Called for every confirmation. */
    void running() {
        if (state.phase() != Phase.RUNNING && change(Phase.RUNNING, "")) {
            LOG.info("route running route={}", route);
        }
    }

    void interrupted(String problem) {
        if (change(Phase.INTERRUPTED, problem)) {
            LOG.warn("route interrupted, trying again route={} problem=\"{}\"", route, problem);
        }
    }

    void blocked(String problem) {
        if (change(Phase.BLOCKED, problem)) {
            LOG.error("route blocked route={} problem=\"{}\"", route, problem);
        }
    }

    void closed() {
        if (change(Phase.CLOSED, "is closed")) {
            LOG.info("route closed route={}", route);
        }
    }

    private boolean change(Phase phase, String problem) {
        if (state.phase() == Phase.CLOSED) {
            // Closing makes the pending work of a route fail, which is not a problem.
            return false;
        }
        boolean changed = state.phase() != phase;
        state = new State(phase, problem);
        return changed;
    }
}
