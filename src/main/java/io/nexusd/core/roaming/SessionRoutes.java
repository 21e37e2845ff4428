package io.nexusd.core.roaming;

import java.util.Set;

/** The routes of the stored sessions of this node, by their keys. */
public interface SessionRoutes {

    /** Adds the sessions that want a topic, also the {@linkplain #keep kept} ones. */
    void match(String topic, Set<String> keys);

    /** The sessions that have a route. */
    Set<String> keys();

    /** Lets the publishers of the present filters of a session wait for this node until {@link #drop}. Returns false if there are none. */
    boolean keep(String key);

    void drop(String key);
}
