package io.nexusd.core.jobs.service;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.bus.Storage;
import io.nexusd.bus.TrackedJobs;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.Intake;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.core.jobs.intake.KeyFences;
import io.nexusd.core.jobs.intake.Submitter;
import io.nexusd.core.jobs.operations.GroupViews;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Connects the {@link JobNode} to publishers, sessions and the drain. Lives on the event loop of the router. */
public final class JobService implements NoteExchange.Protocol, Backlogs {

    /** Groups and other bookkeeping expire on an idle node too. */
    private static final int MAX_SKIPPED_TICKS = 10;

    /** The part of the budget that the only copies of a draining node may take beyond the room for replicas. */
    private static final int RESERVE_DIVISOR = 10;

    private static final long READ_WAIT_NS = 2_000_000_000L;

    /** A rollout stops the next server when this one is ready, and this one cannot take over the jobs that it has yet to read. */
    private static final long READ_WAIT_IN_MESH_NS = 30_000_000_000L;

    private static final String NOT_JOINED =
            "this node has not joined its mesh, and jobs.min-copies is 2; publish again later, or check its peers and the network";

    private final MemoryBudget budget;
    private final Account ownMemory;
    private final Account copyMemory;
    private final Account groupMemory;
    private final NoteExchange notes;
    private final NotePeers peers;
    private final JobRoutes routes;
    private final JobOutlet outlet;
    private final JobMeters meters;
    private final Disk disk;
    private final JobStorage storage;
    private final JobNode node;
    private final JobPublishes publishes;
    private JobRules rules;
    private Settings applied;

    /** Whether there was any input since the last tick. */
    private boolean hasInput;

    private int skippedTicks;

    /** Tells the storage that no job is missing after the last repair or the start; null once it has. */
    private Runnable reportComplete;

    private List<String> kept = List.of();
    private Jobs.OpenGroups openGroups = Jobs.OpenGroups.ANY;

    /** Creates the service. Jobs that no worker can pull, but other members could take, go to {@code push}. */
    public JobService(
            MemoryBudget budget,
            NoteExchange notes,
            Disk disk,
            JobRoutes routes,
            JobOutlet outlet,
            Meters meters,
            Settings settings) {
        this.budget = budget;
        ownMemory = budget.open(Holder.JOBS);
        copyMemory = budget.open(Holder.JOB_COPIES);
        groupMemory = budget.open(Holder.SUBSCRIPTIONS);
        this.notes = notes;
        this.peers = notes.peers();
        this.routes = routes;
        this.outlet = outlet;
        this.meters = new JobMeters(meters);
        this.disk = disk;
        storage = new JobStorage(disk, new DirectoryClock(disk), notes::wake);
        applied = settings;
        rules = rules(settings);
        node = new JobNode(peers, rules, outlet, storage);
        publishes = new JobPublishes(notes, node);
        this.meters.update(node, rules.backlogBytes());
    }

    private JobRules rules(Settings settings) {
        Settings.Jobs jobs = settings.jobs();
        Map<String, RetryPolicy> retries = new HashMap<>();
        jobs.retries()
                .forEach(entry -> RetryPolicy.parse(entry).ifPresent(policy -> retries.put(policy.group(), policy)));
        Map<String, JobRules.Declaration> declared = new HashMap<>();
        kept.forEach(group -> declared.put(group, new JobRules.Declaration(jobs.whenFull(), Optional.empty(), false)));
        for (String entry : jobs.groups()) {
            SharedFilter group = SharedFilter.declared(entry).orElseThrow();
            outlet.onDeclared(group.interest());
            declared.put(
                    group.interest(),
                    new JobRules.Declaration(jobs.whenFull(), Optional.ofNullable(retries.get(group.group())), true));
        }
        return new JobRules(
                Math.min(jobs.backlogBytes(), Shares.jobs(budget.limit())),
                jobs.standby() || jobs.minCopies() > 1,
                jobs.minCopies(),
                disk.isOn() && settings.data().outlivesHost(),
                !disk.isOn() && settings.data().lacksPlace(),
                jobs.groupLingerMs() * 1_000_000,
                jobs.failedRetentionMs() * 1_000_000,
                jobs.undeclaredWhenFull(),
                settings.delivery().blockTimeoutMs() * 1_000_000L,
                declared,
                new JobRules.Keys(
                        jobs.dedupWindowMs() * 1_000_000,
                        Shares.jobIds(budget.limit()),
                        jobs.holderWaitMs() * 1_000_000));
    }

    public JobNode node() {
        return node;
    }

    /** Reads the groups and jobs of the data directory, if there is one. */
    public Future<Void> restore() {
        return disk.isOn()
                ? storage.restore(node).onSuccess(v -> meters.update(node, rules.backlogBytes()))
                : Future.succeededFuture();
    }

    public void apply(Settings settings) {
        applied = settings;
        rules = rules(settings);
        node.setRules(rules);
        notes.wake();
    }

    public void listen(Bus bus) {
        bus.answer(Jobs.CENSUS, asked -> notes.ask(reply -> node.census().take(asked, reply)));
        bus.answer(
                Jobs.FIGURES,
                () -> Future.succeededFuture(new Jobs.GroupTotals(node.census().here(), List.of())));
        bus.answer(Jobs.COMMAND, command -> notes.ask(reply -> node.operations().submit(command, reply)));
        bus.answer(Jobs.ROWS, totals -> Future.succeededFuture(GroupViews.rows(totals)));
        bus.answer(
                Jobs.LOAD,
                totals -> Future.succeededFuture(
                        GroupViews.load(totals, node.members().mayMissNodes())));
        if (disk.isOn()) {
            bus.publish(Lifecycle.READS_JOBS, true);
            reportComplete = () -> bus.publish(Storage.JOBS_COMPLETE, new Storage.Repaired(0));
        }
        bus.on(Lifecycle.STARTED, () -> {
            node.onStarted();
            notes.wake();
            if (disk.isOn()) {
                whenRead().onSuccess(v -> bus.publish(Lifecycle.READS_JOBS, false));
            }
        });
        bus.on(Storage.REPAIRED, repaired -> {
            node.replication().onDiskRepaired();
            reportComplete = () -> bus.publish(Storage.JOBS_COMPLETE, repaired);
            notes.wake();
        });
        bus.answer(Jobs.POLL, poll -> notes.ask(reply -> node.pollers().add(poll, reply)));
        bus.answer(
                Jobs.LEASE_REPORT,
                report -> notes.ask(reply -> node.leaseCalls().report(report, reply)));
        bus.answer(
                TrackedJobs.LOOK_UP,
                question -> notes.ask(reply -> node.tracking().lookUp(question, reply)));
        bus.answer(
                TrackedJobs.WATCH,
                watch -> notes.ask(
                        reply -> reply.accept(node.tracking().watches().change(watch))));
        bus.answer(
                TrackedJobs.NEXT,
                handle -> notes.ask(reply -> node.tracking().watches().next(handle, reply)));
        bus.on(TrackedJobs.UNWATCH, handle -> {
            node.tracking().watches().end(handle);
            notes.wake();
        });
        bus.on(Jobs.POLL_ENDED, end -> {
            node.pollers().onEnded(end);
            notes.wake();
        });
        bus.on(Jobs.KEPT, changed -> {
            kept = changed.groups();
            apply(applied);
        });
        bus.on(Jobs.REPORTED, reported -> {
            node.onReported(reported);
            notes.wake();
        });
        bus.answer(
                Jobs.CONTINUES,
                resumed -> notes.when(() -> resumed.wasHere() || peers.joining().isSettled(true))
                        .map(v -> (resumed.wasHere()
                                        || peers.joining().hasMet()
                                        || node.replication().servers().isRestart())
                                && node.members().predate(resumed.handle(), this::isPulled)));
    }

    /** Completes when the stored jobs are counted, or when a backlog is too large to keep the node unready for that. */
    private Future<Void> whenRead() {
        long startedNs = peers.clock().nowNs();
        return notes.when(() -> !node.replication().reader().isScanning()
                        || peers.clock().nowNs() - startedNs >= readWaitNs())
                .onSuccess(v -> meters.update(node, rules.backlogBytes()));
    }

    private long readWaitNs() {
        boolean mayBeSuccessor =
                !peers.joining().isSettled(false) || peers.members().stream().anyMatch(peers.placement()::hasDisk);
        return mayBeSuccessor && !disk.isFailing() ? READ_WAIT_IN_MESH_NS : READ_WAIT_NS;
    }

    /** Adds a member of the groups with these shared filters. */
    public void onJoined(Interests.Subscribe member, List<String> groups) {
        hasInput = true;
        if (member.acknowledges()) {
            Optional<BacklogPolicy> whenFull = member.whenFull().map(BacklogPolicy::of);
            if (member.isMqtt()) {
                node.members().addMqttWorker(member.handle(), groups, whenFull);
            } else {
                node.members().addWorker(member.handle(), groups, whenFull);
            }
            node.members().setTerms(member.handle(), member.terms().orElseThrow());
        } else {
            node.members().addPlain(member.handle(), groups);
            node.warnings().onPlainMember(member.handle(), member.id(), groups, outlet::warn);
        }
    }

    public void onLeft(long handle) {
        hasInput = true;
        node.members().remove(handle);
        node.warnings().onLeft(handle);
    }

    /** Whether the messages for an element of an interest are jobs. */
    public boolean isPulled(String group) {
        return node.members().hasOnlyWorkers(group);
    }

    /** Whether a member is about to state which of its groups have workers. */
    public boolean isAwaited(NodeId peer) {
        return node.members().isAwaited(peer);
    }

    /** Whether a member that is no neighbour has a new group in its interest that its roster, which takes another way, lacks so far. */
    public boolean isAwaited(NodeId peer, List<String> interest) {
        return peers.isOnDemand(peer)
                && peers.isMember(peer)
                && interest.stream()
                        .filter(SharedFilter::isShared)
                        .anyMatch(group ->
                                !node.members().hasStated(peer, group) && !routes.isRouted(peer, List.of(group)));
    }

    /** The shared filters for which a message on this topic is a job. */
    public List<String> groupsOf(String topic) {
        return node.admissions().groupsOf(topic);
    }

    @Override
    public JobPlan plan(Envelope envelope, JobOptions options) {
        if (!node.admissions().isCollected(envelope.topic())) {
            return mayBeUnknownJob(envelope) ? JobPlan.refused(Submitter.NO_SERVER) : JobPlan.NONE;
        }
        boolean isResent = !options.resendId().isEmpty()
                && node.resends().isKnown(node.resends().idOf(envelope, options));
        return isResent || isSubmitted(options)
                ? node.admissions().planWithoutRoom(envelope, options)
                : node.admissions().plan(envelope, options);
    }

    /** A sidecar that has not joined knows no group. A message that nobody is known to want would end with it. */
    private boolean mayBeUnknownJob(Envelope envelope) {
        return peers.joining().mayLackGroups()
                && peers.placement().isSidecar(peers.self())
                && !hasOtherReceivers(envelope, List.of());
    }

    @Override
    public boolean isSubmitted(JobOptions options) {
        return options.isKeyed() || peers.placement().submitsJobs();
    }

    @Override
    public boolean hasOtherReceivers(Envelope envelope, List<String> pulling) {
        return envelope.retain() || routes.hasReceiversBesides(envelope.topic(), pulling);
    }

    @Override
    public boolean refusesAll() {
        return rules.minCopies() > 1 && peers.joining().mayLackGroups();
    }

    @Override
    public Optional<Routing.Refused> keepingOrder(
            Envelope envelope, JobOptions options, int index, Supplier<Optional<Routing.Refused>> check) {
        KeyFences fences = node.submitter().fences();
        Optional<Acceptance.Refusal> fenced = fences.check(envelope, options);
        if (fenced.isPresent()) {
            return Optional.of(new Routing.Refused(
                    index, fenced.get().reason(), fenced.get().cause()));
        }
        Optional<Routing.Refused> refusal = check.get();
        if (refusal.isPresent()) {
            fences.onRefused(
                    envelope,
                    options,
                    new Acceptance.Refusal(refusal.get().cause(), refusal.get().reason()));
        }
        return refusal;
    }

    @Override
    public boolean mayBeJob(JobPlan plan, Envelope envelope, JobOptions options) {
        return !plan.isEmpty()
                || refusesAll()
                || (needsGroup(envelope, options)
                        && !"false".equals(envelope.headers().get(JobHeaders.REQUIRE_JOB)));
    }

    /** An id or a key shows that the message is meant as a job, unless a plain subscriber takes it. */
    private boolean needsGroup(Envelope envelope, JobOptions options) {
        return options.needsGroup() || (options.isKeyed() && !hasOtherReceivers(envelope, List.of()));
    }

    @Override
    public Optional<Routing.Refused> refusal(JobPlan plan, Envelope envelope, JobOptions options, int index) {
        if (node.submitter().hasNoServer() || (plan.takers().isEmpty() && mayBeUnknownJob(envelope))) {
            return Optional.of(new Routing.Refused(index, Submitter.NO_SERVER, Cause.POSTPONED));
        }
        if (refusesAll()
                || (!plan.takers().isEmpty()
                        && !peers.placement().submitsJobs()
                        && !node.intake().hasEnoughNodes())) {
            return Optional.of(
                    new Routing.Refused(index, refusesAll() ? NOT_JOINED : Intake.NO_STANDBY, Cause.POSTPONED));
        }
        if (options.isTracked() && !plan.takers().isEmpty()) {
            return node.tracking()
                    .refusal(envelope, plan.takers())
                    .map(reason -> new Routing.Refused(index, reason, Cause.NO_GROUP));
        }
        if (plan.refusal().isPresent()
                || !needsGroup(envelope, options)
                || !plan.takers().isEmpty()) {
            return plan.refusal().map(reason -> new Routing.Refused(index, reason, Cause.NO_ROOM));
        }
        String problem = (options.isRequired()
                        ? "the publish requires a job"
                        : options.isTracked()
                                ? "only a job can be tracked"
                                : options.needsGroup()
                                        ? "only a job can be delayed"
                                        : "a deduplication id or an order key is for a job")
                + ", but no group of workers is known for the topic '" + envelope.topic() + "'; ";
        return Optional.of(
                peers.joining().isMissingItsMesh() || awaitsGroups()
                        ? new Routing.Refused(
                                index,
                                problem + "this node is still joining its mesh, so publish again later",
                                Cause.POSTPONED)
                        : new Routing.Refused(
                                index,
                                problem + "start a worker that acknowledges, or declare its group in jobs.groups",
                                Cause.NO_GROUP));
    }

    @Override
    public void add(
            JobPlan plan, Envelope envelope, JobOptions options, boolean hasOtherReceivers, int index, JobBatch batch) {
        if (!plan.takers().isEmpty()) {
            publishes.add(plan.takers(), envelope, options, hasOtherReceivers, index, batch);
        }
        charge();
    }

    /** Those of these groups that get a job of their own. */
    public List<String> distinct(List<String> groups) {
        return node.admissions().distinct(groups);
    }

    /** Reports the outcomes of the jobs of a batch under its receipt. */
    public void track(JobBatch batch) {
        for (JobId job : batch.jobs()) {
            long receipt = batch.receipt();
            node.intake().follow(job, peers.self(), (at, isDelivered) -> outlet.settled(receipt, at, isDelivered));
        }
    }

    /** Completes when the jobs of a batch are safe, and its outcome says how safe. To be called in the turn in which it was routed. */
    public Future<?> confirmed(JobBatch batch) {
        Future<?> copied = publishes.confirmed(batch);
        if (!peers.joining().isSettled(true) && awaitsGroups()) {
            // A node that its peers have only just found may still learn that these messages are jobs.
            return notes.when(() -> !awaitsGroups())
                    .compose(v -> publishes.copied())
                    .compose(v -> copied);
        }
        return copied;
    }

    /** Whether members are about to state their groups. */
    public boolean awaitsGroups() {
        return peers.joining().awaitsGreeting() || peers.members().stream().anyMatch(this::isAwaited);
    }

    /** The number of jobs that a draining node should let its workers do, because neither a member nor its disk keeps them. */
    public long unhandable() {
        return peers.isDraining(peers.self())
                        && !disk.isOn()
                        && peers.standby(peers::isMember).isEmpty()
                ? node.attended()
                : 0;
    }

    /** Grants no further job. */
    public void handOver() {
        followWallClock();
        node.proceed(DrainPhase.HANDOVER);
        notes.wake();
    }

    @Override
    public void onNote(NodeId from, Note note) {

        node.setRoom(budget.room(Holder.JOB_COPIES), budget.limit() / RESERVE_DIVISOR);
        node.onNote(from, note);
        charge();
    }

    @Override
    public void onUp(NodeIdentity peer) {
        node.onUp(peer.id());
    }

    @Override
    public void onReset(NodeId peer) {
        node.onReset(peer);
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        node.onDown(down.id(), down.reason());
    }

    @Override
    public boolean advance() {
        hasInput |= !notes.isOnlyTick();
        if (!hasInput && skippedTicks > 0) {
            return false;
        }
        boolean waits = node.advance();
        outlet.flush();
        charge();
        return waits;
    }

    private void charge() {
        ownMemory.set(node.bytes());
        copyMemory.set(node.copyBytes() + node.replication().overheadBytes());
        groupMemory.set(node.groupBytes() + node.operations().bytes());
    }

    private void followWallClock() {
        long stepMs = storage.clock().takeStepMs(!node.replication().isEmpty());
        if (stepMs != 0) {
            node.onClockStep(stepMs);
        }
    }

    void logMoves() {
        outlet.logMoves();
    }

    @Override
    public void tick() {
        logMoves();
        skippedTicks = !hasInput && node.isIdle() && skippedTicks < MAX_SKIPPED_TICKS ? skippedTicks + 1 : 0;
        hasInput = false;
        if (skippedTicks > 0) {
            node.onActive();
            return;
        }
        followWallClock();
        node.tick();
        if (reportComplete != null && node.replication().isComplete()) {
            reportComplete.run();
            reportComplete = null;
        }
        Set<String> onlyOpen = node.groupsIfFull();
        if (!onlyOpen.equals(openGroups.only())) {
            openGroups = new Jobs.OpenGroups(onlyOpen);
            outlet.announce(openGroups);
        }
        outlet.logLosses();
        node.warnings().tick(outlet::warn);
        charge();
        meters.update(node, rules.backlogBytes());
    }
}
