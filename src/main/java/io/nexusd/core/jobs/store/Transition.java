package io.nexusd.core.jobs.store;

import static io.nexusd.core.jobs.store.Job.State.AVOIDING;
import static io.nexusd.core.jobs.store.Job.State.BLOCKED;
import static io.nexusd.core.jobs.store.Job.State.CLOSED;
import static io.nexusd.core.jobs.store.Job.State.DELAYED;
import static io.nexusd.core.jobs.store.Job.State.DETACHED;
import static io.nexusd.core.jobs.store.Job.State.FAILED;
import static io.nexusd.core.jobs.store.Job.State.LEASED;
import static io.nexusd.core.jobs.store.Job.State.NEW;
import static io.nexusd.core.jobs.store.Job.State.UNCERTAIN;
import static io.nexusd.core.jobs.store.Job.State.UNCONFIRMED;
import static io.nexusd.core.jobs.store.Job.State.WAITING;

import io.nexusd.core.jobs.store.Job.State;
import java.util.EnumSet;
import java.util.Set;

/** The legal changes of the state of a job. Where several may follow, its status and its key decide. */
@SuppressWarnings("ImmutableEnumChecker") // Its sets are private, and never change.
public enum Transition {
    /** A publish, an operator or a migration makes a job. */
    ADMIT(Set.of(NEW), UNCONFIRMED, UNCERTAIN, DETACHED, WAITING, DELAYED, BLOCKED, FAILED),
    /** Disk and replica have it. */
    CONFIRM(Set.of(UNCONFIRMED), UNCERTAIN, DETACHED, WAITING, DELAYED, BLOCKED, FAILED),
    /** No worker turns out to have it. */
    RESOLVE(Set.of(UNCERTAIN), DETACHED, WAITING, DELAYED, BLOCKED),
    /** It comes from the disk, or from a segment that this node has begun to own. */
    LOAD(Set.of(NEW), UNCONFIRMED, DETACHED, UNCERTAIN, WAITING, DELAYED, BLOCKED, FAILED),
    /** Its time has come. */
    WAKE(Set.of(DELAYED, AVOIDING), AVOIDING, WAITING),
    BLOCK(Set.of(WAITING, DELAYED, AVOIDING), BLOCKED),
    UNBLOCK(Set.of(BLOCKED), WAITING, DELAYED),
    LEASE(Set.of(WAITING, AVOIDING), LEASED),
    /** A worker has it from an earlier owner, or through another node. */
    CLAIM(Set.of(LEASED, DETACHED, UNCONFIRMED, UNCERTAIN, WAITING, DELAYED, AVOIDING, BLOCKED), LEASED),
    /** A lease without a connection begins, or is extended. */
    DETACH(Set.of(WAITING, DELAYED, AVOIDING, BLOCKED, UNCERTAIN, LEASED, DETACHED), DETACHED),
    RETRY(Set.of(LEASED, DETACHED), WAITING, DELAYED, BLOCKED),
    FAIL(Set.of(LEASED, DETACHED), FAILED),
    /** Another node knows of a later attempt. */
    MERGE(
            Set.of(UNCONFIRMED, UNCERTAIN, WAITING, DELAYED, AVOIDING, BLOCKED, DETACHED),
            DETACHED,
            WAITING,
            DELAYED,
            BLOCKED,
            FAILED),
    /** It leaves the memory, and continues on the disk or with another owner. */
    UNLOAD(EnumSet.complementOf(EnumSet.of(NEW, LEASED, CLOSED)), CLOSED),
    /** It ends for one of the reasons of {@code Removal}. */
    REMOVE(EnumSet.complementOf(EnumSet.of(NEW, CLOSED)), CLOSED);

    private final Set<State> sources;
    private final Set<State> targets;

    Transition(Set<State> from, State... to) {
        sources = EnumSet.copyOf(from);
        targets = EnumSet.copyOf(Set.of(to));
    }

    public boolean allows(State from, State to) {
        return sources.contains(from) && targets.contains(to);
    }
}
