package io.nexusd.core.routing;

import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retirement;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Confirmed;
import io.nexusd.bus.Routing.NodeReceipt;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.bus.Routing.Publish;
import io.nexusd.bus.Routing.PublishConfirmed;
import io.nexusd.bus.Routing.Published;
import io.nexusd.bus.Routing.Received;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.codec.EventSize;
import io.nexusd.core.cluster.CallService;
import io.nexusd.core.cluster.Latecomers;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.UnreachablePeers;
import io.nexusd.core.cluster.rights.SidecarGate;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.jobs.service.JobDrain;
import io.nexusd.core.jobs.service.JobOutlet;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.Shares;
import io.nexusd.core.replay.ReplayService;
import io.nexusd.core.replay.StoreMemory;
import io.nexusd.core.retained.RetainedMessages;
import io.nexusd.core.retained.RetainedStore;
import io.nexusd.core.retained.SharedStateService;
import io.nexusd.core.roaming.RoamingService;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.function.Supplier;

/**
 * The router. Owns the interest of the local subscriptions ({@link LocalSubscriptions}) and of every peer, the origin log and the retained
 * messages. {@link Dispatch} decides where messages go; the router delivers them to the local subscriptions and forwards them to peers.
 */
public final class RouterVerticle extends VerticleBase {

    private static final Future<List<OverflowCount>> NO_OVERFLOWS = Future.succeededFuture(List.of());

    private final Bus bus;
    private final Meters meters;
    private final NodeId self;
    private final RouteTable routes;
    private final SidecarGate sidecars;
    private final Store store;
    private final Account startupMemory;
    private final Account chainMemory;
    private final RetainedStore retainedStore;
    private final Latecomers startupReplay;
    private final TopicMeters topicMeters;
    private final Forwarder forwarder;

    private Settings settings;
    private RetainedMessages retained;
    private SharedStateService state;
    private Disk disk;
    private MessageTap tap;
    private Dispatch dispatch;
    private NoteExchange notes;
    private ReplayService replay;
    private StoreMemory storeMemory;
    private JobService jobs;
    private PublishGate gate;
    private HeldPublishes held;
    private EarlyPublishes early;
    private RoamingService roaming;
    private LocalSubscriptions subscriptions;
    private Takeovers takeovers;
    private RemoteCommits commits;
    private CommitReports commitReports;

    private Confirmations confirmations;
    private GroupMessages groupMessages;
    private AlignedTimer reaper;

    /**
     * Creates the router of a node.
     *
     * @param startedAtMs start of this node as stated to other nodes, wall clock
     */
    public RouterVerticle(Bus bus, Settings settings, NodeId self, long startedAtMs, Meters meters) {
        this(bus, settings, Access.OPEN, self, startedAtMs, meters);
    }

    /** Creates the router of a node that starts with access rules. */
    public RouterVerticle(Bus bus, Settings settings, Access access, NodeId self, long startedAtMs, Meters meters) {
        sidecars = new SidecarGate(self, access, topic -> jobs.groupsOf(topic), new Audit(meters.security())::refused);
        this.bus = bus;
        this.settings = settings;
        this.self = self;
        this.meters = meters;
        store = new Store(self.value());
        routes = new RouteTable(store);
        routes.setReaders(sidecars::mayRead);
        startupMemory = bus.memory().open(Holder.LINKS);
        chainMemory = bus.memory().open(Holder.SUBSCRIPTIONS);
        retainedStore = new RetainedStore(
                settings.retained().maxMessages(), settings.retained().maxBytes());
        forwarder = new Forwarder(bus, meters);
        topicMeters = new TopicMeters(meters.registry(), settings.metrics().topics());
        startupReplay = new Latecomers(
                startedAtMs,
                () -> notes.peers().joining().isSettled(false),
                settings.mesh().outboundQueueLimit(),
                waitingBytes(settings.mesh().outboundQueueBytes()));
    }

    @Override
    public Future<?> start() {
        disk = new Disk(vertx, bus, settings);
        tap = new MessageTap(vertx, bus);
        notes = new NoteExchange(vertx, bus, self, sidecars, this::onAdvanced);
        notes.peers()
                .setRole(
                        settings.node().role(),
                        settings.data().hasDirectory(),
                        settings.node().placement());
        retained = new RetainedMessages(
                vertx,
                bus,
                meters,
                routes::subscriptions,
                routes::neighbours,
                notes,
                disk,
                retainedStore,
                EventSize.limit(settings.app().maxPayloadBytes()),
                fetched -> replay.node().onRetainedFetched(fetched));
        confirmations = new Confirmations(
                vertx, bus, notes.peers(), () -> settings.node().name());
        confirmations.listen();
        replay = new ReplayService(bus, meters, notes, this::isRouted, store, settings, this::balance);
        storeMemory = new StoreMemory(bus.memory(), store, replay.node(), settings.history());
        JobOutlet outlet = new JobOutlet(
                bus,
                meters,
                notes.peers(),
                routes,
                replay.node(),
                confirmations::onJobSettled,
                job -> onRouted(job, true, 1, 0));
        jobs = new JobService(bus.memory(), notes, disk, routes, outlet, meters, settings);
        subscriptions = new LocalSubscriptions(vertx, bus, self, meters, routes, retained, replay.node()::start, jobs);
        UnreachablePeers unreachable = new UnreachablePeers(
                notes.peers(), new UnreachableReports(meters, replay.node(), subscriptions.interest()));
        roaming = new RoamingService(
                bus,
                meters,
                notes,
                disk,
                jobs.node().replication().servers()::directory,
                subscriptions.stored(),
                holder -> takeovers.watch(holder));
        state = new SharedStateService(vertx, bus, notes, retained, retainedStore, new OwnPublishes());
        takeovers = new Takeovers(
                notes.peers(),
                routes,
                roaming.successions(),
                question -> roaming.continued(self, question),
                notes::wake);
        HolderNews holders = new HolderNews(notes.peers(), takeovers);
        commits = new RemoteCommits(notes.peers(), takeovers, bus.memory().open(Holder.SUBSCRIPTIONS));
        replay.node().onStoredGap(commits::onGap);
        commitReports = new CommitReports(notes.peers(), roaming);
        replay.setInterruptionListener(commitReports::onInterrupted);
        early = new EarlyPublishes(
                notes.peers(),
                disk,
                jobs,
                bus.memory(),
                () -> settings.history().logBytes(),
                this::repeat);
        outlet.setEarlyPublishes(early::matching);
        notes.listen(List.of(
                holders,
                jobs,
                early,
                replay,
                roaming,
                new CallService(bus, notes),
                retained,
                state,
                unreachable,
                commits,
                commitReports));
        roaming.listen();
        jobs.listen(bus);
        replay.listen(vertx);
        dispatch = new Dispatch(routes, store, new OriginLog(), jobs, startupReplay, retained, this::onRouted);

        dispatch.setFullSessions(roaming::refusal);
        dispatch.setEarly(early);
        subscriptions.listen();
        new RoutingInspector(vertx, routes, subscriptions.interest(), store, retainedStore, jobs, unreachable)
                .answerOn(bus, tap);

        groupMessages = new GroupMessages(
                vertx,
                meters,
                bus.memory().open(Holder.QUEUES),
                new GroupRedelivery(
                        self,
                        routes,
                        settings.delivery().subscriberQueueLimit(),
                        waitingBytes(settings.delivery().subscriberQueueBytes()),
                        sidecars::acceptsReturned),
                bus,
                forwarder,
                confirmations);
        gate = new PublishGate(bus, notes, holders, settings);
        held = new HeldPublishes(vertx);
        listenToMessages();
        listenToMembership();
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> apply(changed.after()));
        bus.on(Lifecycle.LISTENER_BOUND, bound -> {
            if (bound.listener() == Lifecycle.ListenerRole.APP) {
                startupReplay.start(System.nanoTime());
            }
        });
        listenToDrain();
        reaper = new AlignedTimer(vertx, this::reap);
        reaper.every(settings.delivery().ttlReaperIntervalMs());
        return notes.whileRestoring(() ->
                        jobs.restore().compose(v -> early.restore()).compose(v -> roaming.restore(takeovers::onStored)))
                .compose(v -> retained.load(
                        disk, () -> notes.when(() -> notes.peers().joining().isSettled(false))));
    }

    private boolean isRouted(NodeId node, List<String> filters) {
        return node.equals(self) ? subscriptions.interest().hasAll(filters) : routes.isRouted(node, filters);
    }

    private void listenToDrain() {
        Departure departure = new Departure(
                notes, List.of(new JobDrain(jobs), roaming, replay, retained.newHandover()), disk, meters);
        bus.answer(
                Lifecycle.FLUSH_ROUTES,
                flush -> DrainWait.until(
                                vertx, () -> held.size() + forwarder.inFlight() + commits.size(), flush.withinMs())
                        .andThen(left -> held.abandon())
                        .eventually(disk::committed)
                        .map(Lifecycle.Flushed::new));
        bus.answer(
                Lifecycle.FLUSH_JOBS,
                flush -> DrainWait.until(vertx, jobs::unhandable, flush.withinMs())
                        .map(Lifecycle.Flushed::new));
        bus.answer(
                Lifecycle.HAND_OVER,
                step -> departure
                        .handOver(step, !settings.peers().dns().isEmpty())
                        .map(new Lifecycle.Flushed(0)));
        bus.answer(
                Retirement.PROCEED,
                () -> Future.succeededFuture(departure.retire(
                        RetireResponse.newBuilder().setJobs(jobs.node().open()).setSessions(roaming.remaining()))));
    }

    private void listenToMessages() {
        JoinedPublishes joined = new JoinedPublishes(this::awaitsDisk, held::holds, this::onPublish);
        bus.answer(Routing.PUBLISH, publish -> gate.pass(() -> joined.route(publish)));
        bus.answer(Routing.PENDING_OUTCOME, joined::take);
        bus.answer(Routing.PUBLISH_CONFIRMED, publish -> gate.pass(() -> onPublishConfirmed(publish)));
        bus.answer(Routing.PEER_MESSAGES, this::onPeerMessages);
        bus.on(Links.ISOLATION, dispatch::onIsolation);
        bus.on(Routing.REDELIVER, redeliver -> redeliver(redeliver.messages()));
    }

    private boolean awaitsDisk(Envelope message) {
        return message.retain()
                || jobs.node().admissions().isCollected(message.topic())
                || subscriptions.stored().mayStore(message);
    }

    private long waitingBytes(long configuredBytes) {
        return Math.min(configuredBytes, Shares.waiting(bus.memory().limit()));
    }

    /** Jobs that arrive in notes or from the disk take memory that the log has to give up. */
    private void onAdvanced() {
        tap.flush();
        balanceIfDue();
    }

    private void balanceIfDue() {
        startupMemory.set(startupReplay.bytes(System.nanoTime()));
        if (storeMemory.charge()) {
            balance();
        }
    }

    private void balance() {
        long nowNs = System.nanoTime();
        if (notes.peers().joining().isMissingItsMesh()) {
            startupReplay.extend(nowNs);
        }
        if (startupReplay.bytes(nowNs) > 0) {
            long ofQueues = bus.memory().held(Holder.LINKS) - startupMemory.bytes();
            startupReplay.shrinkTo(bus.memory().allowance(Holder.LINKS) - ofQueues);
        }
        startupMemory.set(startupReplay.bytes(nowNs));
        storeMemory.balance();
    }

    private void listenToMembership() {
        PeerInterests interests =
                new PeerInterests(bus, meters, routes, startupReplay, forwarder, notes, replay.node(), jobs, takeovers);
        interests.listen();
        bus.answer(Roaming.DISMISS, request -> {
            boolean hasMirror = roaming.dismiss(request.getName());
            return Future.succeededFuture(DismissNodeResponse.newBuilder()
                    .setFound(takeovers.dismiss(request.getName()) || hasMirror)
                    .build());
        });
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            if (sidecars.apply(changed.security().access())) {
                notes.retryRefused();
                interests.onRulesChanged();
                retained.compareAgain();
                state.onRulesChanged();
            }
        });
        bus.on(Membership.PEER_DOWN, down -> retained.onPeerRemoved(down.id()));
        bus.on(Retention.PEER_RETAINED, peer -> {
            // Subscriptions learn first that they have missed messages, so that the newest does not overtake the
            // others.
            if (!notes.peers().isArriving(peer.id())) {
                retained.onPeerDiffers(peer);
            }
        });
    }

    private void apply(Settings changed) {
        settings = changed;
        reaper.every(changed.delivery().ttlReaperIntervalMs());
        replay.apply(changed);
        jobs.apply(changed);
        topicMeters.setLimit(changed.metrics().topics());
        storeMemory.apply(changed.history());
        groupMessages.setLimits(
                changed.delivery().subscriberQueueLimit(),
                waitingBytes(changed.delivery().subscriberQueueBytes()));
        startupReplay.setLimits(
                changed.mesh().outboundQueueLimit(), waitingBytes(changed.mesh().outboundQueueBytes()));
        retained.setLimits(
                changed.retained().maxMessages(),
                changed.retained().maxBytes(),
                EventSize.limit(changed.app().maxPayloadBytes()));
    }

    private void reap() {
        retained.reap(System.nanoTime());
    }

    private void onRouted(Envelope envelope, boolean fromPeer, int subscriptions, int peers) {
        if (subscriptions > 0) {
            store.countReceived(envelope.topic());
        }
        topicMeters.count(envelope, fromPeer);
        tap.record(envelope, fromPeer, subscriptions, peers);
    }

    private Future<Published> onPublish(Publish publish) {
        if (held.delays(publish)) {
            return HeldPublishes.bySource(
                    publish, 0, Future.succeededFuture(new Published(List.of(), List.of())), this::onPublishOf);
        }
        DispatchBatch batch = new DispatchBatch(publish.envelopes().size());
        int routed = route(publish.envelopes(), batch);
        return routed == publish.envelopes().size()
                ? send(batch)
                : HeldPublishes.bySource(publish, routed, send(batch), this::hold);
    }

    private Future<Published> onPublishOf(List<Envelope> envelopes, int publisher) {
        return held.holds(publisher) ? hold(envelopes, publisher) : onPublish(new Publish(envelopes, publisher));
    }

    private Future<Published> hold(List<Envelope> envelopes, int publisher) {
        DispatchBatch batch = dispatch.submit(envelopes, System.nanoTime());
        return held.routeInTurn(publisher, batch, () -> {
            route(envelopes, batch);
            return send(batch);
        });
    }

    private Future<Confirmed> onPublishConfirmed(PublishConfirmed publish) {
        List<Envelope> envelopes = List.of(publish.envelope());
        DispatchBatch batch = dispatch.submit(envelopes, System.nanoTime());
        Future<List<NodeReceipt>> receipts = confirmations.track(batch, publish.timeoutMs());
        return held.routeInTurn(publish.publisher(), batch, () -> {
                    route(envelopes, batch);
                    confirmations.onRouted(batch);
                    jobs.track(batch);
                    return send(batch);
                })
                .compose(published -> receipts.map(all -> new Confirmed(published, all)));
    }

    private Future<Published> repeat(List<Envelope> messages) {
        DispatchBatch batch = replay.node().inBurst(() -> dispatch.repeat(messages, System.nanoTime()));
        balanceIfDue();
        meters.targets(batch.targets());
        return send(batch);
    }

    /** Returns the number of the publishes that are routed or refused. The others have to be held. */
    private int route(List<Envelope> envelopes, DispatchBatch batch) {
        int routed = replay.node().inBurst(() -> {
            dispatch.route(envelopes, batch, System.nanoTime(), bus.spans().maker());
            return batch.receivers().size();
        });
        tap.flush();
        chainMemory.set(dispatch.chainBytes());
        balanceIfDue();
        countPublishes(envelopes, routed, batch.refused());
        meters.targets(batch.targets());
        return routed;
    }

    /** In a loop of its own: between the writes of routing, each atomic update of the histogram would wait for the memory. */
    private void countPublishes(List<Envelope> envelopes, int count, List<Routing.Refused> refused) {
        int skipped = 0;
        for (int i = 0; i < count; i++) {
            if (skipped < refused.size() && refused.get(skipped).index() == i) {
                skipped++;
            } else {
                meters.payload(envelopes.get(i).payload().size());
            }
        }
        meters.published(count - skipped);
    }

    private Future<Published> send(DispatchBatch batch) {
        Future<List<OverflowCount>> atSubscribers = deliver(batch, true);
        Future<List<OverflowCount>> atLinks = forward(batch);
        Future<Void> stored = batch.hasRetained()
                ? retained.committed()
                        .otherwise(batch::failRetained)
                        .andThen(any -> meters.retainedUnstored(batch.unstored()))
                : Future.succeededFuture();
        Future<?> safe = batch.withCommits(batch.withEarly(replay.whenWitnessed(jobs.confirmed(batch)), disk), commits);
        if (safe.succeeded() && stored.succeeded() && atLinks.succeeded()) {
            return atSubscribers.map(here -> batch.published(here, atLinks.result()));
        }
        return safe.compose(v -> stored)
                .compose(v -> atSubscribers)
                .compose(here -> atLinks.map(there -> batch.published(here, there)));
    }

    private Future<List<OverflowCount>> deliver(DispatchBatch batch, boolean awaitsCommit) {
        return batch.deliveries().isEmpty()
                ? NO_OVERFLOWS
                : bus.request(
                                Routing.DELIVER,
                                new Routing.Deliver(
                                        batch.deliveries(),
                                        !batch.forwardings().isEmpty(),
                                        awaitsCommit,
                                        batch.awaitedElsewhere()))
                        .map(delivered -> batch.onDelivered(delivered, roaming.whyInMemory()))
                        .otherwise(List.of());
    }

    /** Waits for the links only while they are behind, and under the policy {@code block}. */
    private Future<List<OverflowCount>> forward(DispatchBatch batch) {
        if (batch.forwardings().isEmpty()) {
            return NO_OVERFLOWS;
        }
        replay.beforeForward(batch.forwardings());
        boolean wait =
                forwarder.isBehind() || settings.delivery().backpressurePolicy() == Settings.BackpressurePolicy.BLOCK;
        Future<List<OverflowCount>> queued = forwarder
                .forward(batch.forwardings())
                .map(forwarded -> batch.byMessageOfForwardings(forwarded.overflows()))
                .otherwise(List.of());
        return wait ? queued : NO_OVERFLOWS;
    }

    private Future<Received> onPeerMessages(PeerMessages messages) {
        replay.onPeerMessages(messages.messages());
        DispatchBatch batch = dispatch.peerMessages(messages, bus.spans().maker());
        balanceIfDue();
        tap.flush();
        meters.targets(batch.targets());
        if (!batch.unassigned().isEmpty()) {
            redeliver(batch.unassigned());
        }
        Future<Received> received = messages.expectReceipts()
                ? deliver(batch, true).map(overflows -> batch.received(messages.messages(), overflows))
                : deliver(batch, false).map(Received.WITHOUT_RECEIPTS);
        commitReports.onDelivered(messages.messages());
        return received;
    }

    private void redeliver(List<Redelivery> messages) {
        groupMessages.redeliver(messages, settings.history().lingerMs());
    }

    private final class OriginLog implements Dispatch.Log {
        @Override
        public Envelope append(Envelope envelope, long nowNs) {
            return replay.node().append(envelope, nowNs);
        }

        @Override
        public Envelope number(Envelope envelope, long nowNs) {
            return envelope.numbered(notes.peers().clock().next(nowNs));
        }
    }

    private final class OwnPublishes implements SharedStateService.Publishing {
        @Override
        public <T> Future<T> whenOpen(Supplier<Future<T>> action) {
            return gate.pass(action);
        }

        @Override
        public Future<Published> route(Envelope message) {
            return onPublish(new Publish(List.of(message)));
        }
    }
}
