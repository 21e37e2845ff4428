package io.nexusd.core.jobs.keys;

import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.function.Consumer;

/** What the election has to know of nodes and rows of the releases before segments. */
public interface OlderKeys {
    /** The owners of older releases whose replicas on this node include keys. */
    List<NodeId> replicatedOwners();

    /** Whether this node has ordered jobs under a name in rows of format 1. */
    boolean hasOrderedRows(String name);

    /** Asks the servers of release 0.5 for the ordered jobs of a shared filter that they have on their disks alone. */
    void fetch(String group);

    boolean isFetching(String name);

    /** Whether ordered jobs under a name may be on an absent disk of release 0.5, or among its replicas here. */
    boolean awaitsOrderedJobs(String name);

    /** Whether the ids of a group may be in an absent directory of format 1, or among its replicas here. */
    boolean awaitsIds(KeyClaim claim);

    /** Sends at least one id to a holder of an older release. The reply is whether that has them all. */
    void sendIds(KeyClaim claim, List<IdTable.Entry> ids, Consumer<Boolean> reply);
}
