package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.Intake.Admission;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.core.jobs.JobRules;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.Capability;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Packed;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.note.JobNote;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.model.note.Note;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Connects the {@link JobNode} to publishers, sessions and the drain. Lives on the event loop of the router. */
final class JobService implements NoteExchange.Protocol, Dispatch.Backlogs {

    /** Well within the queue of a subscription. */
    private static final int STRANDED_PER_TICK = 2000;

    private final MemoryBudget budget;
    private final Account ownMemory;
    private final Account copyMemory;
    private final Meters allMeters;
    private final NoteExchange notes;
    private final NotePeers peers;
    private final RouteTable routes;
    private final JobOutlet outlet;
    private final JobMeters meters;
    private final JobNode node;
    private final Consumer<List<Routing.Redelivery>> push;
    private final Predicate<String> hasOlderMembers = this::hasOlderMembers;
    private JobRules rules;
    private Settings applied;
    private List<String> kept = List.of();

    /** Creates the service. Jobs that no worker can pull, but other members could take, go to {@code push}. */
    JobService(
            MemoryBudget budget,
            NoteExchange notes,
            RouteTable routes,
            JobOutlet outlet,
            Meters meters,
            Settings settings,
            Consumer<List<Routing.Redelivery>> push) {
        this.budget = budget;
        ownMemory = budget.open(Holder.JOBS);
        copyMemory = budget.open(Holder.JOB_COPIES);
        allMeters = meters;
        this.notes = notes;
        this.peers = notes.peers();
        this.routes = routes;
        this.outlet = outlet;
        this.meters = new JobMeters(meters);
        this.push = push;
        applied = settings;
        rules = rules(settings);
        node = new JobNode(peers, rules, outlet);
        this.meters.update(node, rules.backlogBytes());
    }

    private JobRules rules(Settings settings) {
        Settings.Jobs jobs = settings.jobs();
        Map<String, BacklogPolicy> declared = new HashMap<>();
        kept.forEach(group -> declared.put(group, jobs.whenFull()));
        jobs.groups()
                .forEach(group ->
                        declared.put(SharedFilter.declared(group).orElseThrow().interest(), jobs.whenFull()));
        return new JobRules(
                Math.min(jobs.backlogBytes(), Shares.jobs(budget.limit())),
                jobs.standby(),
                jobs.groupLingerMs() * 1_000_000,
                BacklogPolicy.of(settings.delivery().backpressurePolicy()),
                settings.delivery().blockTimeoutMs() * 1_000_000L,
                declared);
    }

    void apply(Settings settings) {
        applied = settings;
        rules = rules(settings);
        node.setRules(rules);
        notes.wake();
    }

    void listen(Bus bus) {
        bus.answer(
                Jobs.CENSUS,
                asked -> notes.ask(reply -> node.census().take(asked.name(), asked.filter(), asked.action(), reply)));
        bus.answer(
                Jobs.FIGURES,
                () -> Future.succeededFuture(new Jobs.GroupTotals(node.census().here(), List.of())));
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
                resumed -> notes.when(() -> resumed.wasHere() || peers.isSettled(true))
                        .map(v -> (resumed.wasHere() || peers.hasMet())
                                && node.members().predate(resumed.handle(), this::isPulled)));
    }

    /** Adds a member of the groups with these shared filters. */
    void onJoined(Interests.Subscribe member, List<String> groups) {
        if (member.acknowledges()) {
            node.members().addWorker(member.handle(), groups, member.whenFull().map(BacklogPolicy::of));
            if (member.spreads()) {
                node.members().spread(member.handle());
            }
        } else {
            node.members().addPlain(member.handle(), groups);
        }
    }

    void onLeft(long handle) {
        node.members().remove(handle);
    }

    private boolean hasOlderMembers(String group) {
        return routes.groups().hasNode(group, id -> !peers.has(id, Capability.JOBS));
    }

    /** Whether the messages for an element of an interest are jobs. */
    boolean isPulled(String group) {
        return node.members().hasOnlyWorkers(group) && !hasOlderMembers(group);
    }

    /** Whether a member is about to state which of its groups have workers. */
    boolean isAwaited(NodeId peer) {
        return node.members().isAwaited(peer);
    }

    /** Whether a member that is no neighbour has a new group in its interest that its roster, which takes another way, lacks so far. */
    boolean isAwaited(NodeId peer, List<String> interest) {
        return peers.isOnDemand(peer)
                && peers.has(peer, Capability.JOBS)
                && interest.stream()
                        .filter(SharedFilter::isShared)
                        .anyMatch(group ->
                                !node.members().hasStated(peer, group) && !routes.isRouted(peer, List.of(group)));
    }

    @Override
    public List<String> groupsOf(String topic) {
        return node.intake().groupsOf(topic, hasOlderMembers);
    }

    @Override
    public Optional<String> refusal(List<String> groups, Envelope envelope) {
        long bytes = (long) envelope.memoryBytes() * groups.size();
        // A backlog at its own limit does not grow: its policy applies.
        if (bytes > budget.room(Holder.JOBS) && node.bytes() + bytes <= rules.backlogBytes()) {
            allMeters.memoryPressure(Meters.Pressure.REFUSED, 1);
            return Optional.of(budget.refusal("a further job"));
        }
        return node.intake().refusal(groups, envelope.payload().size());
    }

    @Override
    public int add(List<String> groups, Envelope envelope, boolean hasOtherReceivers, int index, DispatchBatch batch) {
        List<String> distinct = node.intake().distinct(groups);
        Packed message = Packed.of(envelope);
        for (String group : distinct) {
            Admission admission = node.intake().add(group, message, !hasOtherReceivers && distinct.size() == 1);
            batch.addJob(
                    index,
                    new JobId(group, envelope.source(), envelope.number()),
                    admission == Admission.DROPPED || admission == Admission.DISPLACING,
                    admission == Admission.UNATTENDED);
        }
        charge();
        return distinct.size();
    }

    /** Those of these groups that get a job of their own. */
    List<String> distinct(List<String> groups) {
        return node.intake().distinct(groups);
    }

    /** Reports the outcomes of the jobs of a batch under its receipt. */
    void track(DispatchBatch batch) {
        for (JobId job : batch.jobs()) {
            if (!node.intake().confirmAs(job, batch.receipt())) {
                outlet.settled(batch.receipt(), peers.self(), false);
            }
        }
    }

    /** Delays the answer to publishes until their jobs are safe. */
    <T> Future<T> confirmed(DispatchBatch batch, Future<T> answer) {
        if (!peers.isSettled(true) && awaitsGroups()) {
            // A node that has just become ready may still learn that these messages are jobs.
            return notes.when(() -> !awaitsGroups()).compose(v -> copied()).compose(v -> answer);
        }
        return batch.jobs().isEmpty() ? answer : copied().compose(v -> answer);
    }

    private Future<Void> copied() {
        return notes.ask(reply -> node.intake().whenConfirmed(() -> reply.accept(null)));
    }

    private boolean awaitsGroups() {
        return peers.awaitsGreeting() || peers.members(Capability.JOBS).stream().anyMatch(this::isAwaited);
    }

    /** The number of jobs that a draining node should let its workers do, because no member can take them over. */
    long unhandable() {
        return peers.isDraining(peers.self())
                        && peers.standby(id -> peers.has(id, Capability.JOBS)).isEmpty()
                ? node.attended()
                : 0;
    }

    /** Completes with the number of jobs that no member could take. */
    Future<Long> handOver() {
        // A node that has only just started learns of groups, and so of its jobs, from its peers.
        return notes.when(() -> !awaitsGroups()).compose(v -> {
            pushStranded(Integer.MAX_VALUE);
            return notes.<Long>ask(reply -> node.handOver(reply::accept));
        });
    }

    private void pushStranded(int limit) {
        List<JobCopy> stranded = node.takeStranded(group -> !isPulled(group), limit);
        if (!stranded.isEmpty()) {
            push.accept(stranded.stream()
                    .map(job ->
                            new Routing.Redelivery(job.message().unpack(), job.group(), 0, 0, job.deliveries(), 0, 0))
                    .toList());
        }
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note instanceof JobNote job) {
            node.limitCopies(node.copyBytes() + budget.room(Holder.JOB_COPIES));
            node.onNote(from, job);
            charge();
        }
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
        boolean waits = node.advance();
        outlet.flush();
        charge();
        return waits;
    }

    private void charge() {
        ownMemory.set(node.bytes());
        copyMemory.set(node.copyBytes());
    }

    @Override
    public void tick() {
        node.tick();
        pushStranded(STRANDED_PER_TICK);
        outlet.logLosses();
        charge();
        meters.update(node, rules.backlogBytes());
    }
}
