package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.proto.jobs.SegmentNote;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The copies of jobs on one node. The store changes its jobs here, and this class gets each change to the disk and to a second node. Does no
 * I/O. Not thread-safe.
 */
public final class Replication {
    /** The pause between two reviews that no input has caused. */
    private static final long REVIEW_NS = 15_000_000L;

    /** A draining node asks for the digest of a segment at most this often. */
    private static final long POLL_NS_PER_SEGMENT = 3_000_000L;

    /** The servers with disks tell each other of finished segments after this many ticks. */
    private static final int TICKS_BETWEEN_ENDS = 5;

    private final NotePeers peers;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Freezes freezes;
    private final Supplier<JobRules> rules;
    private final SegmentTable table;
    private final SegmentReader reader;
    private final Syncs syncs;
    private final PeerLinks links;
    private final Servers servers;
    private final IdSender idSender;
    private final LentIds lentIds;
    private final IdStore ids;
    private final Twins twins;
    private final Durability durability;
    private final DeferredEnds deferredEnds;
    private final SegmentSender sender;
    private final SegmentReceiver receiver;
    private final Repairs repairs;
    private final SpareCopies spares;
    private final OpenSegments admitting;
    private final Assignments assignments;
    private final Whereabouts whereabouts;
    private final RestoredJobs restored;
    private long reviewedNs;
    private long polledNs;
    private long endsSentNs;
    private int ticks;
    private boolean isPollDue;
    private boolean isRecovering;

    /** After a partition, the other servers need until then to meet this node. */
    private long reunitedNs;

    /** The partner that {@link #onPartnerChanged} has last been told of; null for none. */
    private PeerLink idPartner;

    private Runnable onPartnerChanged = () -> {};

    public Replication(NotePeers peers, JobDisk disk, JobEffects effects, Freezes freezes, Supplier<JobRules> rules) {
        this.peers = peers;
        this.disk = disk;
        this.effects = effects;
        this.freezes = freezes;
        this.rules = rules;
        table = new SegmentTable(peers.self(), peers.clock(), disk);
        reader = new SegmentReader(table, disk, new ReadResults());
        syncs = new Syncs(peers, table, effects);
        links = new PeerLinks(peers);
        servers = new Servers(peers, disk, effects, rules);
        IdTable idTable = new IdTable();
        idSender = new IdSender(syncs, table.ids(), new IdBacklog(idTable, peers.clock()));
        ids = new IdStore(peers.clock(), disk, idTable, idSender::add, idSender::addAll);
        lentIds = new LentIds(peers.clock(), syncs, ids, table.ids(), rules);
        twins = new Twins(peers, links, ids);
        deferredEnds = new DeferredEnds(peers.clock(), table, syncs);
        durability = new Durability(
                disk, this::flush, () -> progressOf(syncs.open), () -> progressOf(syncs.latelyChanged), this::expected);
        sender = new SegmentSender(peers, table, disk, syncs, servers, idSender, durability);
        receiver = new SegmentReceiver(peers, table, disk, syncs, links, servers, ids);
        repairs = new Repairs(peers, disk, effects, reader, syncs, sender);
        ReplicationParts parts = new ReplicationParts(peers, table, disk, effects, freezes, syncs, links, servers);
        ReplicaChoice choice = new ReplicaChoice(parts, repairs, rules, receiver::roomBytes);
        admitting = new OpenSegments(parts);
        assignments = new Assignments(parts, choice, admitting);
        spares = new SpareCopies(parts, sender);
        whereabouts = new Whereabouts(parts, choice, rules);
        restored = new RestoredJobs(parts);
        reviewedNs = peers.clock().nowNs();
        polledNs = reviewedNs;
        endsSentNs = reviewedNs;
        reunitedNs = reviewedNs;
    }

    private final class ReadResults implements SegmentReader.Listener {
        @Override
        public void onRead(Segment segment) {
            SegmentSync sync = syncs.of(segment);
            sync.isRestored |= segment.assignment().equals(Assignment.UNKNOWN);
            syncs.retarget(sync, null);
            syncs.isReviewDue = true;
        }

        @Override
        public void onDamaged(Segment segment, int jobs) {
            SegmentSync sync = syncs.of(segment);
            effects.damaged(segment.group(), jobs, sync.target != null);
            syncs.retarget(sync, sync.target);
            syncs.onNews(sync.target, sync);
            syncs.announce();
        }

        @Override
        public void onRetimed(Segment segment) {
            SegmentSync sync = syncs.of(segment);
            syncs.onNews(sync.target, sync);
            syncs.announce();
        }
    }

    private void flush() {
        deferredEnds.write();
        table.flush();
    }

    /** For a wait that begins now. */
    private List<Progress> progressOf(Collection<SegmentSync> some) {
        deferredEnds.onWait();
        List<Progress> all = new ArrayList<>(some.size() + 1);
        for (SegmentSync sync : some) {
            if (!sync.isRemoved) {
                all.add(sync.progress);
            }
        }
        syncs.latelyChanged.clear();
        all.add(idSender.progress);
        return all;
    }

    private Kept expected() {
        return links.partner() == null ? Kept.NOWHERE : links.partner().hasDiskRoom() ? Kept.ON_DISK : Kept.IN_MEMORY;
    }

    /** To be called once, before any other method. */
    public void setOwnership(Ownership ownership) {
        syncs.ownership = ownership;
    }

    /** Sets what names the node that has to own the ordered jobs under a name. */
    public void setHolders(Function<String, Optional<NodeId>> holders) {
        assignments.setHolders(holders);
    }

    /** Sets what gets the name of the group of each owned segment with ids that has got another replica. */
    public void onIdsMoved(Consumer<String> action) {
        assignments.onIdsMoved(action);
    }

    /** Sets what a node with a disk runs when its ids have begun to go to another partner, or to none. */
    public void onPartnerChanged(Runnable action) {
        onPartnerChanged = action;
    }

    /** The node that has the ids of the held names when a wait that begins now has ended. */
    public Optional<NodeId> idPartner() {
        return Optional.ofNullable(idPartner).map(link -> link.node);
    }

    /** Sets whether jobs get a second copy. */
    public void setEnabled(boolean enabled) {
        links.setEnabled(enabled);
        review();
    }

    /** Sets the memory that is left for copies, and how much more the only copies of a draining node may take. */
    public void setRoom(long bytes, long reserveBytes) {
        receiver.setRoom(bytes, reserveBytes);
    }

    /** Has all assignments reviewed, because something has changed that they depend on. */
    public void review() {
        syncs.reviewAll();
    }

    /** Has the assignments under a name reviewed that depend on its key holder. */
    public void reviewKeys(String name) {
        syncs.totals.named(name).stream()
                .filter(bucket -> bucket.state.isOrdered() && bucket.state.isOwner())
                .flatMap(bucket -> bucket.segments.stream())
                .toList()
                .forEach(syncs::touch);
        syncs.isReviewDue = true;
    }

    /** A sidecar without a link has no part in any segment, so it costs no review of them. */
    private void reviewFor(NodeId member) {
        syncs.isReviewDue = true;
        if (links.isServer(member) || links.find(member) != null) {
            review();
        }
    }

    /** Adds a new job, which is in memory only until {@link #write}. A replica that takes it ends its predecessor, which may be null. */
    public Place admit(JobCopy job, Series.Kind kind, Place predecessor) {
        PeerLink replica = links.partner();
        if (replica == null && predecessor != null) {
            replica = syncs.of(predecessor.segment()).target;
        }
        SegmentSync sync = admitting.next(job.group(), kind, job.status(), replica);
        sync.lentTo = null;
        int slot = table.admit(sync.segment, job);
        sync.unconfirmed.set(slot);
        sync.unsent.set(slot);
        if (predecessor != null) {
            sync.predecessors.put(slot, predecessor);
        }
        syncs.onChanged(sync);
        sync.progress.onAdded();
        return new Place(sync.segment, slot);
    }

    /** Whether jobs of a segment may get successors now. Their ends would otherwise delete a copy on a server that cannot get the successors. */
    public boolean mayReplace(Segment segment) {
        SegmentSync sync = syncs.of(segment);
        return links.partner() != null
                || !links.isEnabled()
                || (sync.target != null && sync.target.answers())
                || sync.reports.entrySet().stream()
                        .noneMatch(report -> links.isServer(report.getKey())
                                && peers.isReachable(report.getKey())
                                && report.getValue().lacking() < segment.jobs());
    }

    /**
     * Whether jobs may move to new segments: these would be on as many disks, and no other server can have taken the jobs over. Its ends would not
     * reach the new places.
     */
    public boolean mayCompact() {
        PeerLink partner = links.partner();
        return disk.takesReplicas()
                && !disk.isFailing()
                && !disk.isSlow()
                && !peers.isDraining(peers.self())
                && !isRecovering
                && !servers.isAnyAway()
                && links.witnesses().stream().allMatch(PeerLink::answers)
                && (partner == null ? isAlone() : partner.isFit() && partner.hasDiskRoom());
    }

    /** Whether no other server is to have a second copy. */
    private boolean isAlone() {
        return !links.isEnabled()
                || (!servers.isAnyAway() && peers.members().stream().noneMatch(links::isServer));
    }

    /** Whether an owned segment is complete, stays with this node, and has a replica that answers and has all its jobs. */
    public boolean isSettled(Segment segment) {
        SegmentSync sync = syncs.of(segment);
        return sync.isCleared
                && sync.heir == null
                && segment.missingJobs() == 0
                && (sync.target == null ? isAlone() : sync.isComplete() && sync.target.isFit());
    }

    /** Whether this node may yet admit jobs into a segment. */
    public boolean takesJobs(Segment segment) {
        return admitting.takesJobs(segment);
    }

    public boolean wasAdmittedHere(Segment segment) {
        return syncs.of(segment).isAdmittedHere;
    }

    /** Whether the replica has acknowledged an owned job on its disk, or the job needs no replica. */
    public boolean isCopied(Place job) {
        SegmentSync sync = syncs.of(job.segment());
        return sync.target == null
                ? isAlone()
                : !sync.unconfirmed.get(job.slot()) && !sync.lacks(job.slot()) && sync.isTargetOnDisk;
    }

    /** Has a job that was just admitted name its former place in every merge, however late, so that no other node has both. */
    public void beginMove(Place job, Place former) {
        sender.formerPlaces.put(job, former);
    }

    public void endMove(Place job) {
        sender.formerPlaces.remove(job);
    }

    /** Lets a mark that was just put go to the partner only with or after some jobs, and those of an earlier submission that it {@code continues}. */
    public void cover(IdTable.Entry mark, List<Place> jobs, boolean continues) {
        idSender.cover(mark, jobs, continues);
    }

    /** A job with a deduplication id that has neither ended nor failed; null if there is none. Only its owner and its replica can tell that. */
    public OpenId openJob(UUID digest) {
        return table.ids()
                .find(
                        digest,
                        id -> id.isInUse(peers.clock().nowNs())
                                && id.segment.assignment().names(peers.self()));
    }

    /** The places at which this node may have the tracked job with a valid id, or an outcome of it. */
    public List<Place> findTracked(String id) {
        return table.findTracked(id);
    }

    /** The owned outcomes that have expired before a second. */
    public List<Place> outcomesExpiredBefore(int second) {
        return table.outcomesExpiredBefore(second).stream()
                .filter(place -> syncs.of(place.segment()).isCleared)
                .toList();
    }

    /** Gives a new job its row. */
    public void write(Segment segment, int slot) {
        table.write(segment, slot);
    }

    /** Notes that workers may get a job, so that the next owner asks them before it grants the job. */
    public void offer(Segment segment, int slot) {
        if (!segment.wasOffered(slot)) {
            table.offer(segment, slot);
            syncs.onChanged(syncs.of(segment));
        }
    }

    /** Keeps a job that was read from the disk in memory. */
    public void cache(Segment segment, Item item) {
        table.cache(segment, item);
        SegmentSync sync = syncs.of(segment);
        if (sync.target != null) {
            sync.target.isRepairDue = true;
        }
    }

    /** Removes a job from the memory, if the disk has it. */
    public void uncache(Segment segment, int slot) {
        table.uncache(segment, slot);
    }

    public void update(Segment segment, int slot, JobStatus status) {
        if (status.isFailed()) {
            lentIds.onEnding(syncs.of(segment), slot);
        }
        revise(segment, slot, table.nextRevision(segment, slot), status);
    }

    /** Marks a job as cancelled, for good. The status is its present one. */
    public void cancel(Segment segment, int slot, JobStatus status) {
        revise(segment, slot, table.cancellingRevision(segment, slot), status);
    }

    private void revise(Segment segment, int slot, long revision, JobStatus status) {
        if (table.update(segment, slot, revision, status)) {
            SegmentSync sync = syncs.of(segment);
            sync.unsentStatuses.put(slot, status);
            syncs.onChanged(sync);
        }
    }

    public void end(Segment segment, int slot) {
        if (!segment.hasEnded(slot)) {
            lentIds.onEnding(syncs.of(segment), slot);
            table.end(segment, slot);
            syncs.onChanged(syncs.of(segment));
        }
    }

    /** The same for an end that another node keeps until this node has confirmed it. */
    public void endReported(Segment segment, int slot) {
        if (!segment.hasEnded(slot)) {
            lentIds.onEnding(syncs.of(segment), slot);
            deferredEnds.add(syncs.of(segment), slot);
        }
    }

    /** Has the waits that begin now cover a job that this node has had for some time. */
    public void confirmAgain(Segment segment, int slot) {
        SegmentSync sync = syncs.of(segment);
        sync.unconfirmed.set(slot);
        sync.unsent.set(slot);
        syncs.onChanged(sync);
        sync.progress.onAdded();
        syncs.review(sync);
    }

    /** Sends ids to the holder of their group. The reply is whether that has them all. */
    public void sendIds(NodeId holder, List<IdTable.Entry> entries, Consumer<Boolean> reply) {
        PeerLink link = links.to(holder);
        List<List<IdTable.Entry>> pages = Parts.of(entries, entry -> 1, IdStore.PAGE);
        List<Boolean> answers = new ArrayList<>();
        for (List<IdTable.Entry> page : pages) {
            MergeDraft draft = new MergeDraft(link);
            draft.addIds(page, peers.clock().nowNs());
            draft.merge.setOnlyCopy(true);
            draft.send(answer -> {
                answers.add(answer != null && !answer.getDeclined());
                if (answers.size() == pages.size()) {
                    reply.accept(!answers.contains(false));
                }
            });
        }
    }

    /** The same for all ids that this node has under a name now, of which a few pages are on their way at a time. */
    public void sendAllIds(NodeId holder, String name, Consumer<Boolean> reply) {
        IdBacklog backlog = new IdBacklog(ids.table(), peers.clock());
        backlog.add(name);
        sendIds(holder, backlog, reply);
    }

    private void sendIds(NodeId holder, IdBacklog backlog, Consumer<Boolean> reply) {
        List<IdTable.Entry> next = backlog.take(IdBacklog.WINDOW * IdStore.PAGE);
        if (next.isEmpty() || links.to(holder) == null) {
            reply.accept(next.isEmpty());
            return;
        }
        sendIds(holder, next, isTaken -> {
            if (isTaken) {
                sendIds(holder, backlog, reply);
            } else {
                reply.accept(false);
            }
        });
    }

    /** Takes a row of {@link Table#FINISHED_SEGMENTS} or {@link Table#SEGMENTS}. */
    public void restore(Row row) {
        table.restore(row);
    }

    /** To be called after the last of these rows and those of the servers, with the keys that have rows of jobs. */
    public void onRestored(List<Extent> extents, boolean wasUsed) {
        table.finished().onRestored();
        reader.restore(extents);
        table.all().forEach(segment -> syncs.of(segment).isRestored = true);
        review();
        servers.onRestored(wasUsed);
        restored.onRestored();
        peers.members().forEach(this::onReset);
    }

    /** This node can be reached from now on. Reading its jobs earlier would delay that. */
    public void onStarted() {
        servers.onStarted();
        reader.start();
        review();
    }

    /** The database was rebuilt from the rows that could be read. */
    public void onDiskRepaired() {
        reader.checkAll();
    }

    public void onNote(NodeId from, SegmentNote note, List<JobCopy> jobs) {
        PeerLink link = links.to(from);
        if (link == null) {
            return;
        }
        switch (note.getKindCase()) {
            case MERGE -> receiver.onMerge(link, note.getSerial(), note.getMerge(), jobs);
            case COMPARE -> receiver.onCompare(link, note.getSerial(), note.getCompare());
            case RECEIVED -> link.onReceived(note.getSerial());
            case STORED -> {
                if (!link.onStored(note.getSerial(), note.getStored())) {
                    onReset(from);
                }
            }
            case KIND_NOT_SET -> {}
        }
        durability.onAnswers();
        syncs.announce();
    }

    /** A member was added to the table of peers. Servers with disks meet even if they are no neighbours. */
    public void onUp(NodeId member) {
        reviewFor(member);
        boolean wasDivided = assignments.onUp(member)
                && (links.isServer(member) || links.witnesses().isEmpty());
        if (wasDivided && !syncs.all().isEmpty()) {
            isRecovering = true;
            reunitedNs = peers.clock().nowNs() + Freezes.THAW_NS;
        }
        if (disk.isOn() && peers.placement().hasDisk(member)) {
            onReset(member);
        }
    }

    /** A member is a new neighbour, or notes to or from it may have been lost. The two nodes then compare all their copies. */
    public void onReset(NodeId member) {
        boolean areBothStored = disk.isOn() && peers.placement().hasDisk(member);
        // A server asks only other servers for ends. A sidecar has some if it has stood in for the last server.
        boolean areEndsDue = areBothStored
                || (links.isServer(member) && peers.placement().isSidecar(peers.self()) && knowsSegments());
        PeerLink link = links.isServer(member) && (areEndsDue || !syncs.all().isEmpty() || !twins.isEmpty())
                ? links.to(member)
                : links.find(member);
        reviewFor(member);
        if (link == null) {
            return;
        }
        link.reset();
        idSender.onReset(link);
        if (links.isServer(member)) {
            twins.sendAll(link);
        }
        link.isGreetingDue = areBothStored;
        link.areEndsDue |= areEndsDue;
        for (SegmentSync sync : syncs.all()) {
            if (link.equals(sync.target)) {
                syncs.retarget(sync, link);
            }
        }
        askForAll(link);
    }

    private boolean knowsSegments() {
        return !syncs.all().isEmpty() || !table.finished().isEmpty();
    }

    private void askForAll(PeerLink link) {
        syncs.all().stream()
                .filter(sync ->
                        sync.segment.hasJobs() || !sync.segment.isRead() || sync.isCleared || sync.mayHaveLostAll())
                .forEach(link.unasked::add);
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId member) {
        PeerLink link = links.find(member);
        assignments.onDown(member);
        reviewFor(member);
        if (servers.onDown(member, link != null && link.isRetiring())) {
            links.all()
                    .forEach(other -> other.isGreetingDue |= peers.placement().hasDisk(other.node));
        }
        if (link != null) {
            links.remove(link);
            link.reset();
            for (SegmentSync sync : syncs.all()) {
                sync.reports.remove(member);
                if (link.equals(sync.target)) {
                    sync.isInTransit = false;
                    syncs.retarget(sync, null);
                }
                sync.forgetPartialCopy(member);
            }
        }
    }

    /** After a freeze, other nodes may have taken the segments over. */
    public void onThawed() {
        if (!syncs.all().isEmpty()) {
            isRecovering = true;
            links.witnesses().forEach(this::askForAll);
        }
    }

    /** Whether the servers in reach have yet to say what has happened during a freeze or a partition. */
    public boolean isRecovering() {
        isRecovering = isRecovering
                && (freezes.isThawing() || reunitedNs - peers.clock().nowNs() > 0 || links.isComparing());
        return isRecovering;
    }

    /** A drain has reached its handover, or a later phase. */
    public void proceed(DrainPhase phase) {
        if (assignments.setPhase(phase)) {
            links.all().forEach(link -> link.isHurried = phase == DrainPhase.LAST_ATTEMPT);
            review();
            if (phase == DrainPhase.HANDOVER && knowsSegments()) {
                links.best(link -> true).ifPresent(link -> link.areEndsDue = true);
            }
        }
    }

    /** Whether this draining node has yet to leave copies at a server that their owner does not reach. */
    public boolean awaitsSpareCopies() {
        return spares.isDue();
    }

    /** Ends the waits that are over. To be called before the jobs are offered, so that new ones are offered in the same turn. */
    public boolean release() {
        return durability.release();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        reader.advance();
        long nowNs = peers.clock().nowNs();
        boolean isDraining = peers.isDraining(peers.self()) && !syncs.all().isEmpty();
        boolean waits = isDraining || assignments.isBusy() || isAnyTargetUnfit() || awaitsLostPartner();
        boolean defersEnds = deferredEnds.advance(isDraining);
        if (isDraining
                && nowNs - polledNs
                        >= Math.max(REVIEW_NS, POLL_NS_PER_SEGMENT * syncs.all().size())) {
            isPollDue = true;
        }
        if (syncs.isReviewDue || isPollDue || (waits && nowNs - reviewedNs >= REVIEW_NS)) {
            reviewAssignments();
        }
        if (idSender.progress.isOpen() || idSender.hasTarget() || idSender.hasDeferred() || ids.heldCount() > 0) {
            idSender.follow(links.partner(), ids);
        }
        if (disk.isOn() && ids.holdsAny() && !Objects.equals(idPartner, links.partner())) {
            idPartner = links.partner();
            onPartnerChanged.run();
        }
        twins.flush();
        if (durability.isWaiting()) {
            repairs.onWait();
        }
        for (PeerLink link : links.all()) {
            if (peers.isReachable(link.node)) {
                sender.flush(link);
                repairs.advance(link);
            }
        }
        giveUpOnMissingTargets();
        durability.onAnswers();
        syncs.latelyChanged.clear();
        table.flush();
        return waits
                || defersEnds
                || assignments.isBusy()
                || syncs.isReviewDue
                || durability.isWaiting()
                || isRecovering;
    }

    private boolean isAnyTargetUnfit() {
        for (SegmentSync sync : syncs.open) {
            if (sync.target != null && !sync.target.isFit()) {
                return true;
            }
        }
        return idSender.progress.isOpen()
                && links.partner() != null
                && !links.partner().isFit();
    }

    private void reviewAssignments() {
        reviewedNs = peers.clock().nowNs();
        polledNs = isPollDue ? reviewedNs : polledNs;
        servers.review();
        if (disk.isOn() && servers.isCurrent() && !reader.isScanning() && !links.isComparing()) {
            restored.onCompared();
            servers.onCompared(
                    servers.isOutdated() ? whereabouts.unownedJobs() : 0,
                    !syncs.all().isEmpty());
        }
        boolean polls = isPollDue;
        isPollDue = false;
        // A segment that has become this node's own may have to move on at once.
        for (int rounds = 0; rounds == 0 || (syncs.isReviewDue && rounds < 2); rounds++) {
            syncs.isReviewDue = false;
            assignments.review(polls);
        }

        repairs.setDeferred(!peers.isDraining(peers.self())
                && servers.expectsDisk(node -> links.peek(node).isRetiring())
                && whereabouts.unreplicatedBytes() > rules.get().backlogBytes());
        links.all().forEach(link -> link.isRepairDue = !link.behind.isEmpty());
        if (peers.isDraining(peers.self())) {
            spares.advance();
            peers.setJobsToSend(whereabouts.unreplicatedBytes() > 0);
        }
    }

    /** One copy has to do, unless a member is about to become the replica. A publish that needs two also waits for one that may return. */
    private void giveUpOnMissingTargets() {
        if (syncs.open.isEmpty() && !idSender.progress.isOpen()) {
            return;
        }
        boolean awaitsPartner = expectsPartner() || awaitsLostPartner();
        for (SegmentSync sync : List.copyOf(syncs.open)) {
            if (sync.target == null
                    ? !awaitsPartner
                    : sync.isDeclined
                            ? links.partner() == null || !syncs.isOwner(sync)
                            : !sync.target.answers() && !awaitsPartner) {
                sender.giveUp(sync);
            } else if (sync.isDeclined) {
                // The next review chooses the partner. If that is the same node, it has room again.
                syncs.retarget(sync, sync.target);
                syncs.review(sync);
            }
        }
        if (idSender.progress.isOpen() && !idSender.hasTarget() && !awaitsPartner) {
            idSender.giveUp();
        }
    }

    private boolean awaitsLostPartner() {
        return durability.isReplicaRequired() && links.mayRegainPartner();
    }

    private boolean expectsPartner() {
        return links.isEnabled() && links.partner() == null && peers.isAnyArriving();
    }

    /** To be called about once a second. */
    public void tick() {
        isPollDue = true;
        reader.tick();
        ids.tick();
        idSender.tick(peers.clock().nowNs());
        durability.tick();
        admitting.tick();
        table.expire().forEach(syncs::remove);
        for (Segment segment : table.writeOverflow()) {
            syncs.retarget(syncs.of(segment), null);
        }
        List<FinishedSeries> finished = List.of();
        if (disk.isOn() && ++ticks % TICKS_BETWEEN_ENDS == 0) {
            finished = table.finished().takeChangedWithin(peers.clock().nowNs() - endsSentNs);
            endsSentNs = peers.clock().nowNs();
        }
        for (PeerLink link : links.all()) {
            if (peers.isReachable(link.node)
                    && (link.openRequests() == 0 ? link.needsProbe() : link.silentNs() >= Freezes.THAW_NS)) {
                sender.probe(link);
            }
            if (peers.isReachable(link.node) && peers.placement().hasDisk(link.node)) {
                sender.sendFinished(link, finished);
            }
        }
    }

    /** Whether a member has room on a disk that is not slow, and answers without delay. */
    public boolean isFit(NodeId member) {
        return links.isServer(member)
                && links.peek(member).isFit()
                && links.peek(member).hasDiskRoom();
    }

    /** Whether the jobs of this node would lose their second copy at a member. */
    public boolean isLessSafe(NodeId member) {
        return links.keepsSegments(member) && links.peek(member).keepsSingleCopies() && links.partner() != null;
    }

    /** Whether two other servers are {@linkplain #isFit fit}, so that a job is confirmed sooner without this node. */
    public boolean hasTwoFitServers() {
        return peers.members().stream().filter(this::isFit).count() >= 2;
    }

    /** Whether a new job can be expected to get a second copy. */
    public boolean canCopy() {
        return links.partner() != null || expectsPartner() || links.mayRegainPartner();
    }

    /** The number of nodes that have each confirmed job of this node. */
    public int copies() {
        return links.partner() != null && !whereabouts.hasSingleCopies() ? 2 : 1;
    }

    /** Whether each job that this node owns is on a second disk. */
    public boolean isOnTwoDisks() {
        return syncs.all().stream()
                .filter(sync -> syncs.isOwner(sync) && sync.segment.hasJobs())
                .allMatch(sync -> sync.isCompared
                        && sync.missing().isEmpty()
                        && sync.isTargetOnDisk
                        && sync.unconfirmed.isEmpty());
    }

    /** Whether all rows were checked, and this node lacks no job. */
    public boolean isComplete() {
        return reader.isChecked() && whereabouts.isComplete();
    }

    /** Whether this node has no copy of a job, and no id. */
    public boolean isEmpty() {
        return table.all().isEmpty() && ids.table().bytes() == 0;
    }

    /** The size of all jobs in memory, owned or not. */
    public long bodyBytes() {
        return table.bodyBytes();
    }

    /** The memory of heads, indexes and links. */
    public long overheadBytes() {
        return table.overheadBytes()
                + links.bytes()
                + servers.bytes()
                + admitting.bytes()
                + assignments.bytes()
                + syncs.totals.bytes()
                + idSender.bytes()
                + ids.table().deadlineBytes();
    }

    public JobDisk disk() {
        return disk;
    }

    public SegmentReader reader() {
        return reader;
    }

    public Durability durability() {
        return durability;
    }

    public IdStore ids() {
        return ids;
    }

    public LentIds lentIds() {
        return lentIds;
    }

    public Twins twins() {
        return twins;
    }

    public Servers servers() {
        return servers;
    }

    public Whereabouts whereabouts() {
        return whereabouts;
    }
}
