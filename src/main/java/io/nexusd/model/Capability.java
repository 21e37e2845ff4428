package io.nexusd.model;

/** An addition to protocol version 2 that a node announces in its hello. Nodes ignore those that they do not know. */
public enum Capability {
    /** The node numbers its messages, keeps an origin log, and exchanges notes. */
    REPLAY(1),
    /** The node keeps jobs until workers have done them, and its workers pull jobs. */
    JOBS(2),
    /** The node keeps client ids unique in the mesh, and takes over the sessions of clients. */
    ROAMING(4),
    /** The node keeps and publishes the wills of other nodes' MQTT clients, and lists and ends its sessions for operators. */
    FLEET(512),
    /** The node serves calls for its subscriptions that other nodes forward. */
    CALLS(1024),
    /** The node takes parcels of jobs from draining nodes, as far as it has room. */
    TRANSFER(2048),
    /** The node tells a restarted node which of the jobs in its data directory were taken over. */
    STORAGE(16384),

    /** The node takes over subscriptions with a name, and keeps copies of them for other nodes. */
    NAMES(4096),
    /** The node keeps failed jobs, due times, errors and pauses, and carries out the commands of operators on jobs. */
    JOB_STATUS(1 << 15),
    /** The node merges two copies of a session, and states which sessions were ended on purpose. */
    MERGE(1 << 20),
    /** The node acknowledges the replicas of names and wills. */
    REPLICA_ACKS(1 << 21),
    /** The node knows {@code ack_may_wait} in batches. */
    DELAYED_ACKS(1 << 24),
    /** The node answers surveys, and passes them on to its neighbours. */
    SURVEY(64),
    /** The node relays membership and interest, and needs lasting links to its neighbours only. */
    GOSSIP(8);

    /** The capabilities of this software. */
    public static final long ALL = TRANSFER.flag
            | STORAGE.flag
            | JOB_STATUS.flag
            | NAMES.flag
            | MERGE.flag
            | REPLICA_ACKS.flag
            | CALLS.flag
            | DELAYED_ACKS.flag
            | SURVEY.flag
            | REPLAY.flag
            | JOBS.flag
            | ROAMING.flag
            | FLEET.flag
            | GOSSIP.flag;

    private final long flag;

    Capability(long flag) {
        this.flag = flag;
    }

    /** Whether this capability is among the flags of a hello. */
    public boolean isIn(long flags) {
        return (flags & flag) != 0;
    }
}
