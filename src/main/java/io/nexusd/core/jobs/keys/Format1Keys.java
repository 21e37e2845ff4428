package io.nexusd.core.jobs.keys;

/** What the election has to know of directories of format 1. */
public interface Format1Keys {

    /** Whether this node has ordered jobs under a name in rows of format 1. */
    boolean hasOrderedRows(String name);

    /** Whether ordered jobs under a name may be among the replicas of a lost directory of format 1. */
    boolean awaitsOrderedJobs(String name);

    /** Whether the ids of a group may be in an absent directory of format 1, or among its replicas here. */
    boolean awaitsIds(KeyClaim claim);
}
