package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.operations.Selections.Selection;
import io.nexusd.core.jobs.operations.TargetLookups.Found;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListedJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One command of an operator on the jobs that this node owns when the command begins, whether they are in memory or on the disk. It takes one
 * segment at a time, and the next when disk and replica have the last, so that it neither blocks the event loop nor fills the memory. Does no
 * I/O. Not thread-safe.
 */
final class JobTask {
    private static final int VISITS_PER_TURN = 8;

    /**
     * The jobs of one segment that have yet to be visited.
     *
     * @param replaced the jobs of earlier steps that have got a successor, and of which this segment may have a twin. Both sides of a partition
     *     can admit the same job
     * @param leastNumber no job of this step or a later one has a lower message number
     */
    private record Step(Segment segment, BitSet slots, Set<JobId> replaced, long leastNumber) {
        boolean mayHave(long firstNumber, long lastNumber) {
            return segment.index().firstNumber() <= lastNumber
                    && firstNumber <= segment.index().lastNumber();
        }
    }

    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final JobChanges changes;
    private final TargetLookups lookups;
    private final JobCommand command;
    private final Predicate<String> isImporting;
    private final Set<String> ids;
    private final Set<String> found = new LinkedHashSet<>();
    private final JobProgress.Builder progress = JobProgress.newBuilder();
    private final Deque<Step> steps = new ArrayDeque<>();

    /** The groups whose ordered jobs do not start during a move. */
    private final List<String> blocked = new ArrayList<>();

    /** The keys whose jobs stay in their group with a mark, because one of them is running. */
    private final Set<String> busyKeys = new HashSet<>();

    /** For the messages of the present step that the owners were asked for, whether the target has them. */
    private final Map<String, Found> inTarget = new HashMap<>();

    /** The segments for which this node has waited. The node that gets one of them may have ended its part before. */
    private final Set<Segment> awaited = new HashSet<>();

    private final ErrorKinds errors = new ErrorKinds();

    /** What a dry run has counted, if the command is that dry run or is limited to its jobs. */
    private final Optional<Selection> selection;

    private final long begunNs;
    private boolean hasSelected;
    private boolean isWaiting;
    private boolean isIncomplete;

    JobTask(
            JobParts parts,
            JobChanges changes,
            TargetLookups lookups,
            Selections selections,
            JobCommand command,
            Predicate<String> isImporting) {
        this.parts = parts;
        this.changes = changes;
        this.lookups = lookups;
        this.command = command;
        this.isImporting = isImporting;
        peers = parts.peers();
        store = parts.store();
        ids = new HashSet<>(command.getIdsList());
        begunNs = peers.clock().nowNs();
        selection = command.getHold()
                ? Optional.of(selections.open(command.getOperation(), begunNs))
                : selections.take(command.getSelection(), begunNs);
    }

    private boolean isQuery() {
        return command.getVerb() == Verb.LIST || command.getVerb() == Verb.SHOW || command.getVerb() == Verb.ERRORS;
    }

    private boolean moves() {
        return command.getVerb() == Verb.MOVE && !command.getDryRun();
    }

    private boolean makesSuccessors() {
        return moves() || (command.getVerb() == Verb.RETRY && !command.getDryRun());
    }

    boolean movesFrom(String group) {
        return moves() && !isEnded() && command.getGroupsList().contains(group);
    }

    /** Whether jobs of a group are about to come or go, or are unread although a worker may have them. */
    private boolean isUnsettled(String group) {
        return parts.replication().whereabouts().isMoving(group)
                || isImporting.test(group)
                || (!isQuery() && store.backlog().of(group).doubtful() > 0);
    }

    /** A worker could not claim the successor of an uncertain job. */
    private boolean awaitsClaims(String group) {
        return moves()
                && store.queue(group) != null
                && !store.queue(group).jobs(State.UNCERTAIN).isEmpty();
    }

    /** Decides which jobs to visit, unless it is too early for that. */
    private void select() {
        boolean isUnsettled = command.getGroupsList().stream().anyMatch(this::isUnsettled);
        boolean mayWait = !peers.isDraining(peers.self());
        if (mayWait
                && (isUnsettled
                        ? peers.clock().nowNs() - begunNs < NotePeers.PATIENCE_NS
                        : command.getGroupsList().stream().anyMatch(this::awaitsClaims))) {
            command.getGroupsList()
                    .forEach(group ->
                            awaited.addAll(parts.replication().whereabouts().unsettled(group)));
            return;
        }
        hasSelected = true;
        isIncomplete = isUnsettled
                || awaited.stream()
                        .anyMatch(segment ->
                                segment.hasOpenJobs() && !store.segments().owns(segment));
        awaited.clear();
        if (!command.getSelection().isEmpty() && selection.isEmpty()) {
            // The selection has expired, or this node has started after the dry run.
            isIncomplete = true;
            return;
        }
        if (isIncomplete && moves()) {
            // The jobs of a key would arrive out of order.
            return;
        }
        List<Segment> segments = command.getGroupsList().stream()
                .flatMap(group -> store.segments().ofGroup(group).stream())
                .filter(segment -> !isQuery()
                        || segment.index().lastNumber() >= command.getAfter().getNumber())
                .sorted(Comparator.comparingLong(segment -> segment.isOrdered() && !isQuery()
                        ? segment.index().firstOrder()
                        : segment.index().firstNumber()))
                .toList();
        long leastNumber = Long.MAX_VALUE;
        for (Segment segment : segments.reversed()) {
            BitSet slots = candidates(segment);
            if (!slots.isEmpty()) {
                leastNumber = Math.min(leastNumber, segment.index().firstNumber());
                steps.addFirst(new Step(segment, slots, new HashSet<>(0), leastNumber));
            }
        }
        if (moves() && steps.stream().anyMatch(step -> step.segment().isOrdered())) {
            blocked.addAll(command.getGroupsList());
            blocked.addAll(command.getTargetsList());
            blocked.forEach(store.keyQueues()::beginMove);
        }
        if (command.getVerb() == Verb.PAUSE) {
            isWaiting = true;
            store.durability().await(Durability.Scope.CHANGES, this::onCommitted);
        }
    }

    /** The jobs of a segment that the index does not rule out. */
    private BitSet candidates(Segment segment) {
        BitSet slots = segment.bodies();
        if (!command.getSelection().isEmpty()) {
            selection.orElseThrow().narrow(segment.id, slots);
        }
        SegmentIndex index = segment.index();
        int keyHash = SegmentIndex.hash(command.getOrderKey());
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            boolean isDelayed = index.dueSecond(slot) != Integer.MIN_VALUE;
            boolean mayMatch =
                    switch (command.getState()) {
                        case STATE_FAILED -> index.isFailed(slot);
                        case STATE_DELAYED -> isDelayed;
                        case STATE_RUNNING -> segment.wasOffered(slot);
                        case STATE_WAITING -> !index.isFailed(slot);
                        default -> true;
                    };
            slots.set(
                    slot,
                    mayMatch
                            && (command.getOrderKey().isEmpty()
                                    || !segment.isOrdered()
                                    || index.keyHash(slot) == keyHash));
        }
        return slots;
    }

    private boolean matches(JobCopy job, JobState state) {
        if ((command.getState() != JobState.STATE_ANY && command.getState() != state)
                || (isQuery() && !JobListing.follows(job.id(), command.getAfter()))
                || (!command.getOrderKey().isEmpty() && !command.getOrderKey().equals(OrderKey.statedIn(job.message())))
                || (!command.getDedupId().isEmpty()
                        && !command.getDedupId().equals(job.message().header(JobChanges.DEDUP_ID)))
                || (!command.getError().isEmpty() && !command.getError().equals(ErrorKinds.of(JobListing.error(job))))
                || (!command.getTopic().isEmpty()
                        && !Topic.matches(command.getTopic(), job.message().topic()))) {
            return false;
        }
        return ids.isEmpty()
                ? command.getVerb() != Verb.RETRY || JobEdits.awaitsRetry(job, state, command)
                : ids.contains(job.message().messageId());
    }

    boolean isEnded() {
        return hasSelected && !isWaiting && steps.isEmpty() && blocked.isEmpty();
    }

    JobProgress progress(List<String> away) {
        JobListing.trim(progress, command.getLimit());
        JobProgress.Builder stated = progress.clone()
                .setOperation(command.getOperation())
                .setEnded(isEnded())
                .addAllFoundIds(found)
                .addAllSilentNodes(command.getGroupsCount() == 0 || hasFoundAll() ? List.of() : away);
        if (isEnded()) {
            errors.writeTo(stated);
        }
        return (isIncomplete ? stated.addSilentNodes(peers.name(peers.self())) : stated).build();
    }

    private boolean hasFoundAll() {
        return !ids.isEmpty() && found.size() == ids.size();
    }

    /** Takes the next step unless it waits for the last. */
    void advance() {
        if (!hasSelected) {
            select();
        }
        // Jobs in memory need no wait, and this many fit into one turn of the event loop.
        for (int visits = 0; !isWaiting && !steps.isEmpty() && visits < VISITS_PER_TURN; visits++) {
            Step step = steps.element();
            if (!isNeeded(step.segment())) {
                steps.clear();
            } else {
                isWaiting = true;
                parts.replication().reader().read(step.segment(), step.slots(), items -> onRead(step, items));
            }
        }
        if (!isWaiting && steps.isEmpty()) {
            blocked.forEach(store.keyQueues()::endMove);
            blocked.clear();
        }
    }

    /** Whether this segment or a later one can add to the result. */
    private boolean isNeeded(Segment segment) {
        if (hasFoundAll() && command.getGroupsCount() == 1) {
            return false;
        }
        if (!isQuery()) {
            return true;
        }
        JobListing.trim(progress, command.getLimit());
        int listed = progress.getListedCount();
        return listed == 0
                || listed < command.getLimit()
                || segment.index().firstNumber()
                        <= progress.getListed(listed - 1).getNumber();
    }

    private void onRead(Step step, Optional<List<Item>> items) {
        Segment segment = step.segment();
        isWaiting = false;
        if (items.isEmpty() || !store.segments().owns(segment)) {
            // Its jobs cannot be read, or are on their way to a node that may have ended its part.
            isIncomplete |= segment.hasJobs();
            steps.remove();
            stopIf(segment.hasJobs() && (moves() || items.isEmpty()));
            return;
        }
        if (makesSuccessors() && !parts.replication().mayReplace(segment)) {
            stopIf(true);
            return;
        }
        if (moves() && beginsLookup(items.get())) {
            return;
        }
        List<Step> overlapping = makesSuccessors() ? overlapping(segment) : List.of();
        List<Place> closed = new ArrayList<>();
        List<JobId> ended = new ArrayList<>();
        for (Item item : items.get()) {
            step.slots().clear(item.slot());
            JobId id = item.job().id();
            if (!store.segments().isOpen(segment, item.slot())) {
                continue;
            }
            if (makesSuccessors() && yieldToTwin(segment, item)) {
                closed.add(new Place(segment, item.slot()));
            } else if (visit(segment, item)) {
                closed.add(new Place(segment, item.slot()));
                ended.add(id);
                overlapping.stream()
                        .filter(later -> later.mayHave(id.number(), id.number()))
                        .forEach(later -> later.replaced().add(id));
            }
        }
        // A job that has changed during the read is read again.
        step.slots().and(segment.bodies());
        if (step.slots().isEmpty()) {
            steps.remove();
            inTarget.clear();
        }
        changes.flush();
        if (!closed.isEmpty()) {
            isWaiting = true;
            store.replace(closed, outcome -> {
                if (outcome.isCommitted()) {
                    ended.forEach(parts.replication().twins()::onDone);
                }
                onCommitted(outcome);
            });
        }
    }

    /** Accounts for a job, and returns true, if it ends without a successor because another admission of it has ended or gets the successor. */
    private boolean yieldToTwin(Segment segment, Item item) {
        Job loaded = store.segments().jobAt(segment, item.slot());
        boolean yields = (loaded == null || loaded.state() != State.LEASED)
                && store.isSuperseded(item.job().id(), segment);
        if (yields) {
            parts.effects().dropped(Removal.MOVED, item.job());
        }
        return yields;
    }

    /** The later steps with jobs that another process has admitted at the same time. */
    private List<Step> overlapping(Segment segment) {
        SegmentIndex index = segment.index();
        List<Step> overlapping = new ArrayList<>(0);
        for (Step later : steps) {
            if (later.leastNumber() > index.lastNumber()) {
                break;
            }
            if (!later.segment().id.series().equals(segment.id.series())
                    && later.mayHave(index.firstNumber(), index.lastNumber())) {
                overlapping.add(later);
            }
        }
        return overlapping;
    }

    /** Asks which of some jobs the target has, unless that is known. The jobs are read again after the answer, since they may change meanwhile. */
    private boolean beginsLookup(List<Item> items) {
        List<String> unknown = items.stream()
                .map(item -> item.job().message().messageId())
                .filter(id -> (ids.isEmpty() || ids.contains(id)) && !inTarget.containsKey(id))
                .toList();
        if (unknown.isEmpty()) {
            return false;
        }
        isWaiting = true;
        lookups.ask(command, unknown, result -> {
            isWaiting = false;
            unknown.forEach(id -> inTarget.put(id, result.found().getOrDefault(id, Found.NONE)));
            progress.addAllSilentNodes(result.silent());
            if (!result.silent().isEmpty()) {
                steps.clear();
            }
        });
        return true;
    }

    private void onCommitted(Durability.Outcome outcome) {
        isWaiting = false;
        stopIf(!outcome.isCommitted());
    }

    private void stopIf(boolean hasFailed) {
        if (hasFailed) {
            isIncomplete = true;
            steps.clear();
        }
    }

    /** Lists or changes a job, and returns whether the caller is to remove it. */
    private boolean visit(Segment segment, Item item) {
        Job loaded = store.segments().jobAt(segment, item.slot());
        JobCopy job = loaded == null ? item.job() : loaded.copy();
        boolean isLeased = loaded != null && loaded.state() == State.LEASED;
        JobState state = JobListing.state(job.status(), isLeased, peers.clock().nowNs());
        if (!matches(job, state)) {
            return false;
        }
        if (!ids.isEmpty()) {
            found.add(job.message().messageId());
        }
        if (!isQuery()) {
            return change(job, state, new Place(segment, item.slot()));
        }
        if (command.getVerb() == Verb.ERRORS) {
            errors.add(ErrorKinds.of(JobListing.error(job)), 1);
            return false;
        }
        JobView.Builder view = JobListing.view(
                        job,
                        command.getVerb() == Verb.SHOW,
                        parts.disk().wallMs(),
                        peers.clock().nowNs())
                .setState(state)
                .setWorker(isLeased ? peers.name(loaded.node()) : "")
                .setNode(peers.name(peers.self()));
        Optional.ofNullable(loaded)
                .flatMap(store.keyQueues()::blocker)
                .ifPresent(first -> view.setBlockedBy(first.message().messageId()));
        progress.addListed(ListedJob.newBuilder()
                .setNumber(job.id().number())
                .setKey(JobListing.key(job.id()))
                .setView(view));
        return false;
    }

    /** Accounts for a job and adds its successor, if it has one. Returns whether the caller is to remove the job. */
    private boolean change(JobCopy job, JobState state, Place place) {
        boolean deletes = command.getVerb() == Verb.DELETE;
        // The mark of a cancellation belongs to the place, so a successor would run again.
        Optional<JobCopy> successor = deletes || place.segment().isCancelled(place.slot())
                ? Optional.empty()
                : JobEdits.successor(job, state, command);
        Found twin = inTarget.getOrDefault(job.message().messageId(), Found.NONE);
        // Its id would never get an outcome.
        boolean losesTracking = twin == Found.UNTRACKED && place.segment().isTracked(place.slot());
        if (!deletes && (successor.isEmpty() || losesTracking)) {
            progress.setSkipped(progress.getSkipped() + 1);
            return false;
        }
        progress.setChanged(progress.getChanged() + 1);
        if (command.getDryRun()) {
            if (command.getHold()) {
                selection.orElseThrow().add(place.segment().id, place.slot());
            }
            return false;
        }
        if (state != JobState.STATE_RUNNING || job.status().hasLease()) {
            parts.effects().dropped(deletes ? Removal.DELETED : Removal.MOVED, job);
        }
        if (deletes) {
            changes.onDeleted(job);
            if (place.segment().isTracked(place.slot())) {
                store.addOutcome(job, place, Removal.DELETED);
            }
        } else if (steps.element().replaced().contains(job.id())) {
            return true;
        } else if (command.getVerb() != Verb.MOVE) {
            changes.add(successor.orElseThrow(), place);
        } else if (twin == Found.NONE) {
            changes.move(job, successor.orElseThrow().group(), place, isKeyBusy(job));
        }
        return true;
    }

    /** Whether an ordered job has to wait in its group, because a job of its key runs there or waits with a mark. */
    private boolean isKeyBusy(JobCopy job) {
        OrderKey order = OrderKey.of(job.message());
        if (order == null || job.status().isFailed()) {
            return false;
        }
        Group group = parts.groups().get(job.group());
        if (JobChanges.targetOf(job.message()).isPresent()
                || (group != null && store.keyQueues().isBusy(group, order.key()))) {
            busyKeys.add(order.key());
        }
        return busyKeys.contains(order.key());
    }
}
