package io.nexusd.core.jobs.service;

import io.nexusd.model.NodeId;
import java.util.List;

/** What jobs need to know about the other receivers of messages. A group is named by its shared filter. */
public interface JobRoutes {
    /** Whether a peer that meets a condition has members of a group. */
    boolean hasNode(String group);

    /** Whether the interest of a peer has all of these filters. */
    boolean isRouted(NodeId id, List<String> filters);

    /** The handles of the local subscriptions without a group that get a topic. */
    List<Long> subscriptions(String topic);

    boolean hasReceiversBesides(String topic, List<String> groups);
}
