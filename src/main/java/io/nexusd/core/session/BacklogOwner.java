package io.nexusd.core.session;

import io.nexusd.proto.notes.Wire.FullSessions;
import java.util.List;

/** A durable subscription or an MQTT session, as far as it matters when its stored messages have filled their room. */
public interface BacklogOwner {
    /** The filters whose publishers are to be refused, each with the name of this owner. */
    List<FullSessions.Filter> fullFilters();

    /**
     * Whether the session is to end, so that no publisher has to be refused.
     *
     * @param isOverrun whether refusals have not stopped its messages
     */
    default boolean givesWay(boolean isOverrun) {
        return false;
    }

    /** Ends a session that {@link #givesWay}. */
    default void evict() {}
}
