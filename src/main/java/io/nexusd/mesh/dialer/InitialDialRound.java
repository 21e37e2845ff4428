package io.nexusd.mesh.dialer;

import io.nexusd.model.Endpoint;
import io.nexusd.model.PeerName;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The first attempt to reach each configured peer. The node becomes ready when it is complete. Not thread-safe. */
final class InitialDialRound {
    private final Set<Endpoint> endpoints = new HashSet<>();
    private final Set<PeerName> names = new HashSet<>();
    private final Runnable onFinished;
    private boolean finished;

    /**
     * Creates a round.
     *
     * @param onFinished runs once, when the round is complete or its time has passed
     */
    InitialDialRound(Runnable onFinished) {
        this.onFinished = onFinished;
    }

    void expectEndpoints(Collection<Endpoint> expected) {
        // Names are resolved again and again, and endpoints that are linked are not tried again.
        if (!finished) {
            endpoints.addAll(expected);
        }
    }

    void expectNames(Collection<PeerName> expected) {
        names.addAll(expected);
    }

    /** The number of endpoints and names whose first attempt has not ended. */
    int outstanding() {
        return endpoints.size() + names.size();
    }

    /** An attempt to reach the endpoint has ended. */
    void tried(Endpoint endpoint) {
        endpoints.remove(endpoint);
        finishIfComplete();
    }

    /** A look-up of the name has ended. */
    void tried(PeerName name) {
        names.remove(name);
        finishIfComplete();
    }

    /** Ends the round even if attempts are outstanding. */
    void finish() {
        if (!finished) {
            finished = true;
            endpoints.clear();
            names.clear();
            onFinished.run();
        }
    }

    private void finishIfComplete() {
        if (outstanding() == 0) {
            finish();
        }
    }
}
