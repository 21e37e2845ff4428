package io.nexusd.core.jobs.context;

import io.nexusd.telemetry.Meters.Dropped;

/** Every reason for which a node removes a job, and which end of the job that is. */
public enum Removal {
    DONE(End.DONE, Dropped.SUPERSEDED, ""),
    EXPIRED(End.LIFETIME, Dropped.EXPIRED, ""),
    DELETED(End.OPERATOR, Dropped.PURGED, "an operator has deleted them"),
    /** Its publisher or an operator has cancelled it. */
    CANCELLED(End.OPERATOR, Dropped.PURGED, ""),
    /** An operator or a worker has chosen a policy that drops jobs. */
    POLICY(
            End.OPERATOR,
            Dropped.QUEUE_FULL,
            "the backlog is full and the policy of the group drops jobs; choose refuse instead"),
    GROUP_EXPIRED(
            End.RETENTION,
            Dropped.DISCONNECTED,
            "the group has had no worker for jobs.group-linger-ms; declare it in jobs.groups to keep its jobs"),
    FAILED_EXPIRED(
            End.RETENTION,
            Dropped.UNDELIVERABLE,
            "they failed more than jobs.failed-retention-ms ago; retry or delete failed jobs sooner"),
    /** It continues elsewhere: on another node, in another group, or as a dead letter. */
    MOVED(End.NONE, Dropped.SUPERSEDED, ""),
    /** Its publish has failed. */
    UNCONFIRMED(End.NONE, Dropped.SUPERSEDED, ""),
    /** It was published before its group was known here, so its confirmation stated no copy. */
    UNADMITTED(
            End.NONE,
            Dropped.QUEUE_FULL,
            "they were published before the group was known here, and the memory is full; declare it in jobs.groups"),
    UNREADABLE(End.NONE, Dropped.UNDELIVERABLE, "their rows in the data directory are damaged; restore a backup");

    /** The four ends of a confirmed job. */
    public enum End {
        DONE,
        LIFETIME,
        OPERATOR,
        RETENTION,
        /** The node does not end a confirmed job. */
        NONE
    }

    private final End end;
    private final Dropped counted;
    private final String explanation;

    Removal(End end, Dropped counted, String explanation) {
        this.end = end;
        this.counted = counted;
        this.explanation = explanation;
    }

    public End end() {
        return end;
    }

    /** Its reason in the ledger. */
    public Dropped counted() {
        return counted;
    }

    /** The cause and the remedy, for the log; empty if it is routine. */
    public String explanation() {
        return explanation;
    }

    /** Whether jobs are gone although nobody has asked for that. */
    public boolean isLoss() {
        return end != End.OPERATOR && !explanation.isEmpty();
    }
}
