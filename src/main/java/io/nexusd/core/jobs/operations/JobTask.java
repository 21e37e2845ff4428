package io.nexusd.core.jobs.operations;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.OrderKey;
import io.nexusd.core.jobs.store.RowVisitor;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillStamp;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.ListedJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One command of an operator on the jobs of this node: first those in memory, then those on disk alone. It takes one page at a time, and
 * the next when disk and standby have the last, so that it neither blocks the event loop nor fills the memory. Does no I/O. Not thread-safe.
 */
final class JobTask implements RowVisitor {
    private static final int STEP_BYTES = 512 * 1024;
    private static final int FIRST_PAGE_BYTES = 48 * 1024;

    /** The clocks of a mesh agree within this time. */
    private static final long CLOCK_SLACK_NS = 1_000_000_000L;

    private static final Comparator<Job> OLDEST_FIRST = Job.OLDEST_FIRST.thenComparing(job -> job.id.group());

    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final JobChanges changes;
    private final JobCommand command;
    private final Set<String> ids;
    private final Set<String> found = new LinkedHashSet<>();
    private final JobProgress.Builder progress = JobProgress.newBuilder();
    private final Set<Job> inMemory = new LinkedHashSet<>();
    private final Deque<RunId> onDisk = new ArrayDeque<>();

    /** The jobs that were taken from the present page, and that an earlier process had in memory. */
    private final List<JobId> takenFound = new ArrayList<>();

    /** Later jobs are left alone, also those that this task has made. */
    private final long lastNumber;

    private final long lastSpilledRow;

    private final OrderedMove orderedMove;

    /** With more ordered jobs in memory, the next page waits until their holder has stored some. */
    private final long maxOrderedBytes;

    /** Within the present rows: the last one that was seen, and the count and highest number of the listed jobs. */
    private long row;

    private int listed;
    private long listedNumber;
    /** Disk and standby have the jobs up to this serial. */
    private long confirmedSerial;

    private long progressNs;
    private boolean isWaiting;
    private boolean hasSelected;
    private boolean hasBegun;
    private boolean isIncomplete;

    JobTask(JobParts parts, JobChanges changes, JobCommand command) {
        this.changes = changes;
        this.parts = parts;
        this.command = command;
        peers = parts.peers();
        store = parts.store();
        ids = new HashSet<>(command.getIdsList());
        long now = peers.clock().next();
        lastNumber = Math.min(now, command.getIssued() + CLOCK_SLACK_NS);
        lastSpilledRow = store.lastRow();
        maxOrderedBytes = Math.max(changes.backlogBytes(), store.keyQueues().jobBytes()) + changes.backlogBytes();
        orderedMove = new OrderedMove(
                parts, movesInOrder() ? command.getGroupsList() : List.of(), lastNumber, changes.backlogBytes());
        isIncomplete = movesInOrder()
                && command.getGroupsList().stream().anyMatch(store.horizons().unattended()::contains);
        select();
    }

    /** Decides which jobs and rows to visit, unless it is too early for that. */
    private void select() {
        if (hasSelected || awaitsClaims() || orderedMove.awaitsHolder()) {
            return;
        }
        hasSelected = true;
        isIncomplete |= orderedMove.lacksHolder();
        progressNs = peers.clock().nowNs();
        NavigableSet<Job> selected = new TreeSet<>(OLDEST_FIRST);
        for (String group : command.getGroupsList()) {
            selectInMemory(group, selected);
            Stream.of(Table.DELAYED_JOBS, Table.JOBS, Table.SPILLED_JOBS, Table.FAILED_JOBS, Table.ORDERED_JOBS)
                    .filter(table -> mayMatch(table, group))
                    .forEach(table -> onDisk.addAll(store.runs(table, group)));
        }
        inMemory.addAll(selected);
    }

    private boolean movesInOrder() {
        return command.getVerb() == Verb.MOVE && !command.getDryRun() && ids.isEmpty() && wants(JobState.STATE_WAITING);
    }

    private boolean isQuery() {
        return command.getVerb() == Verb.LIST || command.getVerb() == Verb.SHOW;
    }

    private void selectInMemory(String group, NavigableSet<Job> selected) {
        GroupQueue queue = store.queue(group);
        if (queue == null) {
            return;
        }
        for (State state : List.of(
                State.LEASED,
                State.DETACHED,
                State.FAILED,
                State.DELAYED,
                State.UNCERTAIN,
                State.BLOCKED,
                State.UNCONFIRMED,
                State.LEAVING,
                State.WAITING)) {
            if ((state == State.WAITING && !wants(JobState.STATE_WAITING))
                    || (state == State.FAILED && !wants(JobState.STATE_FAILED))) {
                continue;
            }
            for (Job job : queue.jobs(state)) {
                boolean isPageFull = isQuery() && !selected.isEmpty() && selected.size() >= command.getLimit();
                if (isPageFull && OLDEST_FIRST.compare(job, selected.last()) > 0) {
                    if (state == State.WAITING) {
                        // These are in order.
                        break;
                    }
                } else if (JobListing.follows(job.id, command.getAfter()) && matches(job.copy(), state(job))) {
                    selected.add(job);
                    if (isPageFull) {
                        selected.pollLast();
                    }
                }
            }
        }
    }

    private boolean wants(JobState state) {
        return command.getState() == JobState.STATE_ANY || command.getState() == state;
    }

    private boolean mayMatch(Table table, String group) {
        if (table == Table.ORDERED_JOBS) {
            return parts.disk().isOn()
                    && wants(JobState.STATE_WAITING)
                    && command.getVerb() != Verb.RETRY
                    && !movesInOrder();
        }
        boolean isThere = table == Table.FAILED_JOBS ? parts.disk().isOn() : store.spilled(table, group) > 0;
        return isThere
                && switch (command.getState()) {
                    case STATE_RUNNING -> false;
                    case STATE_FAILED -> table == Table.JOBS || table == Table.FAILED_JOBS;
                    case STATE_WAITING -> table == Table.JOBS || table == Table.SPILLED_JOBS;
                    case STATE_DELAYED -> table == Table.JOBS || table == Table.DELAYED_JOBS;
                    default -> true;
                };
    }

    private JobState state(Job job) {
        return JobListing.state(
                job.status(), job.state() == State.LEASED, peers.clock().nowNs());
    }

    private boolean matches(JobCopy job, JobState state) {
        if (!wants(state)
                || (!command.getOrderKey().isEmpty() && !command.getOrderKey().equals(OrderKey.statedIn(job.message())))
                || (!command.getDedupId().isEmpty()
                        && !command.getDedupId().equals(job.message().header(JobChanges.DEDUP_ID)))
                || (!isQuery() && job.message().number() > lastNumber)
                || (!command.getTopic().isEmpty()
                        && !Topic.matches(command.getTopic(), job.message().topic()))) {
            return false;
        }
        return ids.isEmpty()
                ? command.getVerb() != Verb.RETRY || JobEdits.awaitsRetry(job, state, command)
                : ids.contains(job.message().messageId());
    }

    /** Whether the rows of a group have to stay on disk, because this task would miss them in memory. */
    boolean pins(RunId rows) {
        // Delayed jobs return in the order of their rows, and the task reads those at least as fast.
        return onDisk.contains(rows) && !(rows.table() == Table.DELAYED_JOBS && row > 0 && rows.equals(onDisk.peek()));
    }

    boolean isEnded() {
        return hasBegun && !isWaiting && orderedMove.isEnded() && inMemory.isEmpty() && onDisk.isEmpty();
    }

    JobProgress progress(List<String> away) {
        JobListing.trim(progress, command.getLimit());
        JobProgress.Builder stated = progress.clone()
                .setOperation(command.getOperation())
                .setEnded(isEnded())
                .addAllFoundIds(found)
                .addAllSilentNodes(
                        command.getGroupsCount() == 0 || (!ids.isEmpty() && found.size() == ids.size())
                                ? List.of()
                                : away);
        return (isIncomplete ? stated.addSilentNodes(peers.name(peers.self())) : stated).build();
    }

    /** Takes the next step unless it waits for the last. Rows are changed only if they are current, or a job could get two successors. */
    void advance(Predicate<RunId> isCurrent) {
        select();
        if (!hasSelected || isWaiting || isEnded()) {
            return;
        }

        if (peers.isDraining(peers.self()) && command.getGroupsCount() > 0) {
            // Jobs are on their way to nodes that may have ended their part.
            abort();
        }
        if (inMemory.isEmpty()) {
            inMemory.addAll(orderedMove.next(job -> matches(job.copy(), state(job))
                    && !job.isLeaving()
                    && JobEdits.successor(job.copy(), state(job), command).isPresent()));
        }
        if (inMemory.isEmpty() && orderedMove.isStalled()) {
            isIncomplete = true;
            orderedMove.end();
        }
        if (!hasBegun || !inMemory.isEmpty()) {
            hasBegun = true;
            stepInMemory();
        }
        if (!ids.isEmpty() && found.size() == ids.size() && command.getGroupsCount() == 1) {
            onDisk.clear();
        }
        while (!isWaiting && inMemory.isEmpty() && !onDisk.isEmpty() && store.spilled(onDisk.element()) == 0) {
            endPage(0);
        }
        if (!isWaiting && inMemory.isEmpty() && !onDisk.isEmpty()) {
            if (!isQuery()
                    && (!isCurrent.test(onDisk.element()) || store.keyQueues().jobBytes() > maxOrderedBytes)) {
                if (peers.clock().nowNs() - progressNs > 2 * NotePeers.PATIENCE_NS) {
                    abort();
                }
                return;
            }
            isWaiting = true;
            row = Math.max(row, command.getAfter().getRowsOrDefault(keyOfRows(), 0));
            store.visit(onDisk.element(), row, this);
        }
    }

    /** A worker could not claim the successor of a job that it has got from an earlier process. */
    private boolean awaitsClaims() {
        return command.getVerb() == Verb.MOVE
                && !command.getDryRun()
                && !peers.isDraining(peers.self())
                && command.getGroupsList().stream().anyMatch(store.doubts()::mayRunUnread);
    }

    private void abort() {
        orderedMove.end();
        isIncomplete = true;
        inMemory.clear();
        onDisk.clear();
    }

    private void stepInMemory() {
        List<Job> closed = new ArrayList<>();
        boolean awaitsHandover = false;
        for (int room = STEP_BYTES; room > 0 && !inMemory.isEmpty(); ) {
            Job first = inMemory.iterator().next();
            // The jobs of a key move together, or the rest could start before those that have left.
            List<Job> together = command.getVerb() == Verb.MOVE && first.isInOrder()
                    ? store.keyQueues().sameKey(first)
                    : List.of(first);
            if (command.getVerb() == Verb.MOVE && together.stream().anyMatch(job -> job.state() == State.UNCERTAIN)) {
                // Its worker could not claim the successor.
                break;
            }
            if (together.stream().anyMatch(this::mayBeRecalled)) {
                awaitsHandover = true;
                break;
            }
            boolean isKeyBusy = first.isInOrder()
                    && together.stream()
                            .anyMatch(job -> job.mayRun()
                                    || job.status().hasLease()
                                    || JobChanges.targetOf(job).isPresent());
            for (Job job : together) {
                if (inMemory.remove(job) && visit(job, isKeyBusy)) {
                    room -= Job.bytes(job.message());
                    closed.add(job);
                }
            }
        }
        changes.flush();
        if (!closed.isEmpty() || command.getVerb() == Verb.PAUSE) {
            isWaiting = true;
            store.replace(closed, command.getVerb() != Verb.DELETE, outcome -> {
                isWaiting = false;
                outcome.failure().ifPresent(any -> abort());
            });
        } else if (awaitsHandover) {
            isWaiting = true;
            long serial = store.lastSerial();
            store.durability().await(Durability.Scope.ADDITIONS, outcome -> {
                isWaiting = false;
                confirmedSerial = serial;
            });
        }
    }

    /** Until this node has confirmed an inherited job, its former owner may give it to another one, where it would run beside its successor. */
    private boolean mayBeRecalled(Job job) {
        return job.isInherited()
                && job.serial > confirmedSerial
                && !command.getDryRun()
                && (command.getVerb() == Verb.MOVE || command.getVerb() == Verb.RETRY);
    }

    /** Lists or changes a job, and returns whether the caller is to remove it. */
    private boolean visit(Job job, boolean isKeyBusy) {
        if (job.state() == State.CLOSED
                || (movesInOrder() && store.horizons().hides(job))
                || !matches(job.copy(), state(job))) {
            return false;
        }
        if (isQuery()) {
            ListedJob.Builder place =
                    ListedJob.newBuilder().setNumber(job.id.number()).setKey(JobListing.key(job.id));
            store.keyQueues()
                    .blocker(job)
                    .ifPresent(first ->
                            place.getViewBuilder().setBlockedBy(first.message().messageId()));
            list(job.copy(), state(job), job.state() == State.LEASED ? peers.name(job.node()) : "", place);
            return false;
        }
        isIncomplete |= job.isLeaving();
        return !job.isLeaving() && change(job.copy(), state(job), false, isKeyBusy);
    }

    @Override
    public boolean take(JobCopy stored, long itsRow) {
        boolean isOrdered = onDisk.element().table() == Table.ORDERED_JOBS;
        JobCopy job = isOrdered ? SpillStamp.remove(stored) : stored;
        JobState state = onDisk.element().table() == Table.DELAYED_JOBS
                ? JobState.STATE_DELAYED
                : JobListing.state(job.status(), false, peers.clock().nowNs());
        if (!matches(job, state)) {
            return false;
        }
        if (isQuery() && listed++ < command.getLimit()) {
            // Rows may be out of order, and a page must end after a first part of them.
            listedNumber = Math.max(listedNumber, job.message().number());
            list(
                    job,
                    state,
                    "",
                    ListedJob.newBuilder()
                            .setNumber(listedNumber)
                            .setKey(keyOfRows())
                            .setRow(itsRow));
        }
        // An earlier process may have started another job of its key.
        boolean mayKeyBeBusy = onDisk.element().table() == Table.JOBS
                && state != JobState.STATE_FAILED
                && OrderKey.of(job.message()) != null;
        boolean isTaken = !isQuery() && change(job, state, true, mayKeyBeBusy);
        if (isTaken && onDisk.element().table() == Table.JOBS) {
            takenFound.add(job.id());
        }
        return isTaken;
    }

    /** Most lists need only the first rows. */
    @Override
    public int pageBytes(int maxBytes) {
        return command.getVerb() == Verb.LIST && row == 0 ? Math.min(maxBytes, FIRST_PAGE_BYTES) : maxBytes;
    }

    private String keyOfRows() {
        return peers.self().value()
                + onDisk.element().group()
                + onDisk.element().table().id()
                + onDisk.element().volume();
    }

    @Override
    public void onPage(long lastRow) {
        progressNs = peers.clock().nowNs();
        changes.flush();
        store.withdrawReplicas(takenFound);
        takenFound.clear();
        store.confirmPending();
        if (isQuery() || lastRow < 0) {
            endPage(lastRow);
        } else {
            store.durability()
                    .await(
                            Durability.Scope.ADDITIONS,
                            outcome -> store.whenUnspilled(() -> endPage(outcome.isCommitted() ? lastRow : -1)));
        }
    }

    private void endPage(long lastRow) {
        isWaiting = false;
        row = lastRow;
        if (lastRow < 0) {
            abort();
        } else if (lastRow == 0
                || (isQuery() && listed >= command.getLimit())
                || (onDisk.element().table() == Table.SPILLED_JOBS
                        && onDisk.element().isOwn()
                        && lastRow >= lastSpilledRow)) {
            onDisk.remove();
            row = 0;
            listed = 0;
            listedNumber = 0;
        }
    }

    private void list(JobCopy job, JobState state, String worker, ListedJob.Builder place) {
        noteFound(job);
        progress.addListed(place.setView(JobListing.view(
                        job,
                        command.getVerb() == Verb.SHOW,
                        parts.disk().wallMs(),
                        peers.clock().nowNs())
                .setState(state)
                .setWorker(worker)
                .setBlockedBy(place.getView().getBlockedBy())
                .setNode(peers.name(peers.self()))));
    }

    private void noteFound(JobCopy job) {
        if (!ids.isEmpty()) {
            found.add(job.message().messageId());
        }
    }

    /** Accounts for a job and adds its successor, if it has one. Returns whether the caller is to remove the job. */
    private boolean change(JobCopy job, JobState state, boolean isOnDisk, boolean isKeyBusy) {
        noteFound(job);
        boolean deletes = command.getVerb() == Verb.DELETE;
        Optional<JobCopy> successor = deletes ? Optional.empty() : JobEdits.successor(job, state, command);
        if (!deletes && successor.isEmpty()) {
            progress.setSkipped(progress.getSkipped() + 1);
            return false;
        }
        progress.setChanged(progress.getChanged() + 1);
        if (command.getDryRun()) {
            return false;
        }
        if (state != JobState.STATE_RUNNING || job.status().hasLease()) {
            parts.effects().dropped(deletes ? Removal.DELETED : Removal.MOVED, job);
        }
        if (deletes) {
            changes.onDeleted(job);
            if (isOnDisk) {
                store.holdKey(job, onDisk.element().table());
            }
        } else if (command.getVerb() != Verb.MOVE) {
            changes.add(successor.orElseThrow(), isOnDisk);
        } else if (!isInTarget(successor.orElseThrow())) {
            changes.move(job, successor.orElseThrow().group(), isOnDisk, isKeyBusy);
        }
        return true;
    }

    /** Whether the target has got the message through its own filter. A marked job of that number is a twin of the predecessor, and may count as ended. */
    private boolean isInTarget(JobCopy successor) {
        Job known = store.get(successor.id());
        return known != null && JobChanges.targetOf(known).isEmpty();
    }
}
