package io.nexusd.core.jobs.intake;

import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.ShellWord;
import io.nexusd.model.Tracked;
import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Decides which groups take a message as a job, and whether it is refused. Does no I/O. Not thread-safe. */
public final class Admissions {

    private static final String NO_PLACE = "this server cannot keep a job: " + Settings.Data.NO_PLACE;

    /** The room that is promised to other jobs, in all groups and in that of a new job. */
    record Promised(long bytes, long bytesInGroup) {
        static final Promised NOTHING = new Promised(0, 0);
    }

    private final GroupTable groups;
    private final JobStore store;
    private final Room room;
    private final JobEffects effects;
    private final JobDisk disk;
    private final Supplier<JobRules> rules;

    public Admissions(
            GroupTable groups, JobStore store, Room room, JobEffects effects, JobDisk disk, Supplier<JobRules> rules) {
        this.groups = groups;
        this.store = store;
        this.room = room;
        this.effects = effects;
        this.disk = disk;
        this.rules = rules;
    }

    /** Whether any group has a filter for a topic. */
    public boolean isCollected(String topic) {
        return !groups.matching(topic).isEmpty();
    }

    /** The groups for which a message on this topic is a job. */
    public List<String> groupsOf(String topic) {
        return groups.matching(topic).stream().map(group -> group.key).toList();
    }

    /** Whether one of some groups has the name and the workers of this one: a worker with two matching filters gets a message once. */
    private boolean hasTwin(String key, List<String> others) {
        Group group = groups.get(key);
        return groups.named(group.shared.group()).size() > 1
                && others.stream().anyMatch(other -> groups.get(other).isTwinOf(group));
    }

    /** Plans a message, and makes room for its jobs. One group without room refuses it. */
    public JobPlan plan(Envelope message, JobOptions options) {
        if (rules.get().lacksPlace()) {
            return JobPlan.refused(NO_PLACE);
        }
        int bytes = Job.bytes(message);
        Sender sender = message.sender();
        long allowed = sender.jobs().bytes() - (sender.jobs().isLimited() ? store.bytesOf(sender.principal()) : 0);
        List<String> pulling = new ArrayList<>(1);
        List<String> takers = new ArrayList<>(1);
        for (Group group : groups.matching(message.topic())) {
            pulling.add(group.key);
            if (!group.takes(message.topic()) || (!takers.isEmpty() && hasTwin(group.key, takers))) {
                continue;
            }
            long needed = (long) bytes * (takers.size() + 1);
            if (needed > allowed) {
                return JobPlan.refused(effects.refusedForLimit(sender));
            }
            if (options.dueMs() > 0 && !maySchedule(needed)) {
                return JobPlan.refused(tooManyDelayed());
            }
            if (options.isTracked() && store.outcomes().refusal().isPresent()) {
                return JobPlan.refused(store.outcomes().refusal().orElseThrow());
            }
            if (disk.refusal(group.key).isPresent() || !hasRoom(group, needed, options.needsGroup())) {
                return refusal(group, needed);
            }
            takers.add(group.key);
        }
        return new JobPlan(takers, pulling, Optional.empty());
    }

    /** Plans a message that takes no room here, because it is submitted or repeats a publish. */
    public JobPlan planWithoutRoom(Envelope message, JobOptions options) {
        List<String> pulling = new ArrayList<>(1);
        List<String> takers = new ArrayList<>(1);
        for (Group group : groups.matching(message.topic())) {
            pulling.add(group.key);
            if (group.takes(message.topic())) {
                takers.add(group.key);
            }
        }
        if (!options.isKeyed() && !takers.isEmpty() && !room.hasMemory(message.memoryBytes())) {
            return JobPlan.refused(effects.refusedForMemory());
        }
        Collections.sort(pulling);
        Collections.sort(takers);
        return new JobPlan(takers.size() > 1 ? distinct(takers) : takers, pulling, Optional.empty());
    }

    /** Those of these groups that get a job of their own. */
    public List<String> distinct(List<String> keys) {
        return IntStream.range(0, keys.size())
                .filter(i -> !hasTwin(keys.get(i), keys.subList(0, i)))
                .mapToObj(keys::get)
                .toList();
    }

    /** Makes room for a submitted job, whose order key may be empty; returns why there is none. */
    Optional<String> reserve(
            Group group, JobCopy job, boolean hasId, String key, boolean isRequired, Promised promised) {
        if (rules.get().lacksPlace()) {
            return Optional.of(NO_PLACE);
        }
        int bytes = Job.bytes(job.message());
        long needed = room.spills() ? bytes : bytes + promised.bytes();
        long idLimit = rules.get().keys().limitBytes();
        // The last eighth is for the groups that have few.
        long ofGroup = (long) store.ids().table().of(group.shared.group()).size() * IdTable.ENTRY_BYTES;
        if (hasId && store.ids().heldCount() * IdTable.ENTRY_BYTES + ofGroup / 7 >= idLimit) {
            return Optional.of(
                    "the group '" + group.shared.group() + "' has " + ofGroup / IdTable.ENTRY_BYTES
                            + " deduplication ids, and no room for more; publish later, lower jobs.dedup-window-ms, or give the nodes more memory");
        }
        if (job.status().phase() == JobStatus.Phase.DELAYED && !maySchedule(needed)) {
            return Optional.of(tooManyDelayed());
        }
        if (Tracked.is(job.message()) && store.outcomes().refusal().isPresent()) {
            return store.outcomes().refusal();
        }
        if (!key.isEmpty() && !room.spills() && room.isKeyFull(group, key)) {
            return Optional.of("the jobs with the order key '" + SafeText.excerpt(key)
                    + "' have their share of jobs.backlog-bytes; publish later, or see with JOBS LIST "
                    + ShellWord.first(group.shared.group()) + " what holds them up");
        }
        boolean isKeyed = hasId || !key.isEmpty();
        boolean fits = disk.refusal(group.key).isEmpty()
                && (isKeyed ? room.reserveKeyed(group, needed) : hasRoom(group, needed, isRequired));
        // The room beyond the limit is for small groups, and a group with this many promises only looks small.
        boolean isOverbooked = !room.spills()
                && (isKeyed || !room.policy(group).dropsJobs())
                && promised.bytesInGroup() > rules.get().backlogBytes() / 8
                && store.bytes() + needed > room.capacity();
        return fits && !isOverbooked ? Optional.empty() : refusal(group, needed).refusal();
    }

    /** Whether a job can be stored at all, whatever the limits of its group are. */
    boolean canKeepPromise(JobCopy job) {
        int bytes = Job.bytes(job.message());
        return room.spills()
                ? !disk.isRefusing() && !disk.isFailing() && room.hasRoomForIndex(bytes)
                : room.hasMemory(bytes);
    }

    private boolean maySchedule(long bytes) {
        return room.spills() || room.maySchedule(bytes);
    }

    private String tooManyDelayed() {
        return "delayed and failed jobs fill three quarters of the "
                + rules.get().backlogBytes()
                + " bytes for jobs (jobs.backlog-bytes), which is their limit; raise it, or give the server a data directory";
    }

    private boolean hasRoom(Group group, long bytes, boolean isRequired) {
        if (room.spills()) {
            return room.hasRoomForIndex(bytes);
        }
        BacklogPolicy policy = room.policy(group);
        if (!policy.dropsJobs()
                || (isRequired && (policy == BacklogPolicy.DROP_NEWEST || !hasOlderJobs(group, bytes)))) {
            return room.reserve(group, bytes);
        }
        // A backlog at its own limit does not grow: its policy applies.
        return room.hasMemory(bytes) || store.bytes() + bytes > room.capacity();
    }

    /** Whether dropping waiting jobs of a group would free this much. */
    private boolean hasOlderJobs(Group group, long bytes) {
        GroupQueue queue = store.queue(group.key);
        long found = 0;
        for (Job job : queue == null ? Set.<Job>of() : queue.jobs(Job.State.WAITING)) {
            found += Job.bytes(job.message());
            if (found >= bytes) {
                return true;
            }
        }
        return false;
    }

    private JobPlan refusal(Group group, long bytes) {
        if (disk.refusal(group.key).isPresent()) {
            return JobPlan.refused(disk.refusal(group.key).orElseThrow());
        }
        if (!room.hasMemory(bytes) && store.bytes() + bytes <= room.capacity()) {
            return JobPlan.refused(effects.refusedForMemory());
        }
        return JobPlan.refused("the backlog of the group '" + group.shared.group() + "' on '" + group.shared.filter()
                + "' is full: this node has "
                + store.bytes() + " bytes of jobs, and " + rules.get().backlogBytes()
                + " are allowed (jobs.backlog-bytes); publish later, start more workers, "
                + (store.failed(group.key) > 0 ? "retry or delete its failed jobs, " : "")
                + (group.workers() > 0
                        ? ""
                        : "run `" + group.shared.deleteCommand() + "` if its "
                                + (group.isCutOff() ? "unreachable " : "") + "workers are gone for good, ")
                + "or raise the limit");
    }
}
