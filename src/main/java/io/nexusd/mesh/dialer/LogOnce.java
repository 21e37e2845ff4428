package io.nexusd.mesh.dialer;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.Set;

/** The warnings that have been logged about each peer, so that none is repeated. Remembers the last {@value #MAX_WARNINGS}. Not thread-safe. */
final class LogOnce {
    static final int MAX_WARNINGS = 1024;

    private record Warning(NodeId peer, String text) {}

    private final Set<Warning> logged = BoundedMap.newSet(MAX_WARNINGS);

    /** Records a warning. Returns whether it is to be logged. */
    boolean firstTime(NodeId peer, String text) {
        return logged.add(new Warning(peer, text));
    }
}
