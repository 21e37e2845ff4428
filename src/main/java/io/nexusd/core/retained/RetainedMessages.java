package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Storage;
import io.nexusd.codec.EventSize;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.PresentValues;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.FetchLog;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retained messages of this node: stores them, delivers them to new subscriptions, and synchronizes them with the peers. Publishes their
 * hash after each change, and the messages fetched from peers for existing subscriptions. Lives on the event loop of the router.
 */
public final class RetainedMessages implements RetainedPublishes, NoteExchange.Protocol {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedMessages.class);

    /** Changes within this time are combined. It is much shorter than the interval of the heartbeats that carry the hash. */
    private static final long COALESCE_MS = 50;

    /** Minimum pause between two computations of the hash, as a multiple of their duration: at most 5% of the time. */
    private static final long PAUSE_FACTOR = 20;

    /** This part of the memory limit is granted whatever other holders use. */
    private static final int GUARANTEED_MEMORY_DIVISOR = 50;

    /** The reserve of the store may exceed the threshold of its holder by this part of the memory limit. */
    private static final int RESERVE_MEMORY_DIVISOR = 13;

    /** Missing messages are fetched again no more often than this. */
    private static final long MIN_REFETCH_NS = 5_000_000_000L;

    /** They are also fetched without new room, because the mesh may have cleared them unnoticed. */
    private static final long MAX_REFETCH_NS = 300_000_000_000L;

    private static final int RECENT_IDS = 65_536;

    /** The entries of a message in the indexes of the store. */
    private static final int INDEX_BYTES = 120;

    /** The tombstones take at most this part of the memory limit. In a default pod, that is room for all of them. */
    private static final int TOMBSTONE_MEMORY_DIVISOR = 5;

    /** The longest time for which subscriptions wait for the comparison of loaded messages with those of the peers. */
    private static final long CHECK_NS = 3_000_000_000L;

    private static final long CHECK_POLL_MS = 10;

    private final Vertx vertx;
    private final Bus bus;
    private final Account memory;
    private int maxMessages;
    private long maxStoreBytes;
    private long refetchedNs = System.nanoTime();

    private final Function<String, List<Long>> subscriptionsOfTopic;
    private final Supplier<Collection<NodeId>> neighbours;
    private final RetainedStore store;
    private final RetainedScans scans;
    private final RetainedSync sync;
    private final RetainedRelay relay;
    private final RetainedRequests requests;
    private final RetainedCommits commits;
    private final RetainedReplicas replicas;

    /** The servers that are asked to commit the present burst of publishes, or were asked for the last one. */
    private List<NodeId> keepers = List.of();

    private boolean isInBurst;

    private final RetainedKeeper keeper;
    private final RetainedCatchUp catchUp;
    private final PresenceHosts hosts;
    private final PresenceChecks checks;
    private final NoteExchange notes;
    private final MessageIds ids = new MessageIds();
    private final Consumer<Envelope> beforeFound;
    /** Handles of the subscriptions that get retained messages. */
    private final Set<Long> wanting = new HashSet<>();
    /** Messages that the subscriptions in {@link #wanting} got when they were fetched from a peer. */
    private final Set<String> fetchedIds = BoundedMap.newSet(RECENT_IDS);

    private final RetainedGauges gauges;

    private Runnable onCutOff = () -> {};
    private long hash;
    private long hashDurationMs;
    private boolean isHashScheduled;
    private final Meters meters;
    private final Audit audit;
    private long maxEventBytes;
    private boolean warnedOfOversized;
    /** Null without one. */
    private Disk disk;

    /** Null without a disk. */
    private RetainedRows rows;

    private Future<Void> reloaded = Future.succeededFuture();

    private Future<Void> checked = Future.succeededFuture();

    /**
     * Creates the retained messages of a node and registers the handlers of their queries.
     *
     * @param maxEventBytes maximum size of a message as an event; larger ones of peers are ignored
     * @param beforeFound gets each fetched message before the subscriptions that want it
     */
    public RetainedMessages(
            Vertx vertx,
            Bus bus,
            Meters meters,
            Function<String, List<Long>> subscriptionsOfTopic,
            Supplier<Collection<NodeId>> neighbours,
            NoteExchange notes,
            Disk directory,
            RetainedStore store,
            long maxEventBytes,
            Consumer<Envelope> beforeFound) {
        this.beforeFound = beforeFound;
        this.notes = notes;
        NotePeers peers = notes.peers();
        this.meters = meters;
        audit = new Audit(meters.security());
        this.maxEventBytes = maxEventBytes;
        this.vertx = vertx;
        this.bus = bus;
        memory = bus.memory().open(Holder.RETAINED);
        maxMessages = (int) store.room().maxMessages();
        maxStoreBytes = store.room().maxBytes();
        this.subscriptionsOfTopic = subscriptionsOfTopic;
        this.neighbours = neighbours;
        this.store = store;
        scans = new RetainedScans(store, action -> vertx.setTimer(1, timer -> action.run()));
        this.sync = new RetainedSync(bus, store, new FetchLog(meters), this::onFetched);
        relay = new RetainedRelay(
                vertx,
                bus,
                peers,
                store,
                topic -> !subscriptionsOfTopic.apply(topic).isEmpty(),
                this::onFetched);
        requests = new RetainedRequests(peers);
        replicas = new RetainedReplicas(peers, requests);
        commits = new RetainedCommits(peers, requests, replicas);
        catchUp = new RetainedCatchUp(peers, sync);
        hosts = new PresenceHosts(peers.self().value());
        checks = new PresenceChecks(bus, peers.self(), store, this::take, sync::clearIgnored);
        store.refuseHosts(hosts::isGone);
        keeper = new RetainedKeeper(peers, store, relay, directory, bus.memory());
        gauges = new RetainedGauges(meters);

        // Gossip is deployed later, and may have missed the hash of the loaded messages.
        bus.on(Lifecycle.STARTED, () -> bus.publish(Retention.LOCAL_RETAINED, new Retention.LocalRetained(hash)));
        bus.answer(
                Retention.DIGEST,
                wanted -> Future.succeededFuture(
                        store.digest(wanted.bucketHashes(), wanted.fromBucket(), wanted.maxVersions())));
        bus.answer(
                Inspection.RETAINED,
                wanted -> matching(List.of(wanted.getFilter()), () -> true)
                        .map(found -> RetainedView.page(wanted, found)));
        bus.answer(
                Inspection.RETAINED_TOPICS,
                () -> matching(List.of("#"), () -> true).map(RetainedView::topics));
        bus.answer(Retention.RESTORE, stored -> Future.succeededFuture(restore(stored.envelopes())));
        bus.answer(
                Retention.MESSAGES,
                wanted -> Future.succeededFuture(forPeers(store.some(wanted.topics(), System.nanoTime()))));
    }

    /**
     * Loads the stored messages, and stores every later change.
     *
     * @param joined completes when this node knows its peers, with which it then compares what it has loaded
     */
    public Future<Void> load(Disk from, Supplier<Future<Void>> joined) {
        if (!from.isOn()) {
            return Future.succeededFuture();
        }
        disk = from;
        store.tombstones().keepLong();
        rows = new RetainedRows(disk, store);
        return loadRows().onSuccess(v -> {
            if (store.size() > 0) {
                LOG.info("retained messages loaded messages={}", store.size());
                catchUp.onLoaded();
                Promise<Void> compared = Promise.promise();
                checked = compared.future();
                joined.get().onSuccess(any -> check(System.nanoTime() + CHECK_NS, compared));
            }
        });
    }

    private Future<Void> loadRows() {
        return rows.load(message -> {
                    limitStore();
                    store.offer(message, System.nanoTime());
                    charge();
                })
                .onSuccess(v -> changed());
    }

    private void check(long untilNs, Promise<Void> compared) {
        long nowNs = System.nanoTime();
        if (untilNs - nowNs <= 0 || sync.compareOnce(neighbours.get(), hash, nowNs)) {
            compared.complete();
        } else {
            vertx.setTimer(CHECK_POLL_MS, timer -> check(untilNs, compared));
        }
    }

    /** Completes when the loaded messages may be delivered: the peers have had their turn to clear or replace them. */
    public Future<Void> checked() {
        return checked;
    }

    /** Creates the part of a retirement that waits until other servers have stored the messages of this node. */
    public Drainable newHandover() {
        return new RetainedHandover(notes.peers(), store, requests);
    }

    /** The reason why this node may lack retained messages of its mesh; empty if it has caught up. */
    Optional<String> lag() {
        if (checks.size() > 0) {
            return Optional.of("it is still checking present values with their nodes");
        }
        return checked.isComplete() && reloaded.isComplete()
                ? catchUp.lag()
                : Optional.of("it is still checking its stored messages");
    }

    /** Begins the next comparison that {@link #lag} waits for; returns whether there is any. */
    boolean catchUp() {
        List<NodeId> due = catchUp.due();
        sync.compareWithAny(due, hash, System.nanoTime());
        return !due.isEmpty();
    }

    /** Ends a burst of publishes. Completes when they are on the disk, at the keeper and at a replica, as far as this node has these. */
    public Future<Void> committed() {
        isInBurst = false;
        Future<Void> kept = requests.endBurst();
        Future<Void> local = disk == null ? Future.succeededFuture() : disk.committed();
        if (kept.succeeded()) {
            return local;
        }
        notes.wake();
        return kept.compose(v -> local);
    }

    @Override
    public List<NodeId> keepers() {
        return keepers;
    }

    @Override
    public Optional<String> refusal(Envelope envelope) {
        // The stored message has no encoded form, which would count too.
        Envelope stored = envelope.publishedAt(envelope.timestampMs());
        if (envelope.sender().retained().isLimited() && store.exceedsLimit(List.of(stored))) {
            return Optional.of(audit.retainedLimitReached(envelope.sender()));
        }
        boolean isPresent = PresentValues.isMarked(envelope.messageId());
        if (!isPresent && disk != null && disk.isFailing()) {
            return disk.refusal();
        }
        if (envelope.payload().isEmpty()) {
            // Clearing a topic makes room.
            return Optional.empty();
        }
        limitStore();
        RetainedRoom.Growth growth = store.growth(stored);
        if (isPresent) {
            return store.refusalOfPresent(stored).or(() -> store.room().refusal(growth));
        }
        if (store.isOff()) {
            return Optional.empty();
        }
        boolean needsDisk = disk != null && !growth.isNone() && !growth.isUrgent();
        return store.room()
                .refusal(growth)
                .or(() -> commits.refusal(growth))
                .or(() -> needsDisk ? disk.refusal(Storage.Table.RETAINED, envelope.topic()) : Optional.empty());
    }

    @Override
    public void onUnstored(Envelope envelope) {
        String topic = envelope.topic();
        // A flood of new topics must not displace the tombstones of others.
        boolean mayHaveOlder = store.has(topic)
                || store.missing().mayMatch(topic)
                || notes.peers().isRestricted(notes.peers().self())
                || lag().isPresent();
        if (mayHaveOlder) {
            // A node that has seen the id of the publish would take a message with the same id for a duplicate.
            relay.announce(onPublish(RetainedSync.clearing(new Retention.Version(
                    topic, envelope.timestampMs(), envelope.source(), ids.next(envelope.timestampMs()), true))));
        }
    }

    /** The lifetime of a present value tells the peer how long to keep the value of a host that is no member there. */
    private Retention.Messages forPeers(List<Envelope> messages) {
        long nowNs = System.nanoTime();
        return new Retention.Messages(messages.stream()
                .map(message -> PresentValues.isValue(message)
                        ? PresentValues.lasting(message, hosts.leaseMs(message.source(), nowNs), nowNs)
                        : message)
                .toList());
    }

    @Override
    public Envelope onPublish(Envelope envelope) {
        if (PresentValues.isMarked(envelope.messageId())) {
            // It has its version already, and no disk stores it.
            offer(envelope);
            changed();
            return envelope;
        }
        Envelope newest = envelope.publishedAt(store.timestampFor(envelope.topic(), envelope.timestampMs()));
        offer(newest);
        if (!isInBurst) {
            isInBurst = true;
            Optional<NodeId> first = commits.beginBurst();
            keepers = Stream.concat(first.stream(), replicas.beginBurst(first).stream())
                    .toList();
        }
        requests.add(newest);
        changed();
        return newest;
    }

    @Override
    public List<Long> onPeerMessage(Envelope envelope, List<Long> subscriptions) {
        RetainedStore.OfferResult offered = offer(envelope);
        if (offered == RetainedStore.OfferResult.OLDER && PresentValues.isMarked(envelope.messageId())) {
            // Nothing would follow to correct a late departure, or a value of a removed host.
            return List.of();
        }
        if (offered == RetainedStore.OfferResult.SAME && fetchedIds.contains(envelope.messageId())) {
            return subscriptions.stream()
                    .filter(handle -> !wanting.contains(handle))
                    .toList();
        }
        changed();
        return subscriptions;
    }

    private void limitStore() {
        MemoryBudget budget = bus.memory();
        store.tombstones().limit(budget.limit() / TOMBSTONE_MEMORY_DIVISOR);
        long mostBytes = Math.min(maxStoreBytes, Shares.retained(budget.limit()));
        long guaranteed = budget.limit() / GUARANTEED_MEMORY_DIVISOR;
        long room = budget.room(Holder.RETAINED);
        long affordable = Math.max(guaranteed, store.bytes() + Math.max(0, room));
        long withReserve = Math.max(
                RetainedRoom.capacityFor(guaranteed),
                store.bytes() + Math.max(0, room + budget.limit() / RESERVE_MEMORY_DIVISOR));
        store.setLimits(
                maxMessages,
                Math.min(mostBytes, affordable),
                Math.min(RetainedRoom.capacityFor(mostBytes), withReserve));
    }

    /** Lets the disk and the peers supply the missing messages again. Until they have, this node has a {@link #lag}. */
    private void refetchIfDue(long nowNs) {
        MissingValues missing = store.missing();
        if (missing.isEmpty() || !reloaded.isComplete()) {
            return;
        }
        boolean hasRoom = store.room().capacityBytes() - store.bytes() >= missing.smallestBytes();
        boolean hasRows = rows != null && rows.hasUnloaded();
        if (nowNs - refetchedNs >= (hasRoom ? MIN_REFETCH_NS : MAX_REFETCH_NS) && (hasRows || catchUp.canCompare())) {
            refetchedNs = nowNs;
            missing.clear();
            sync.clearIgnored();
            if (hasRows) {
                reload();
            }
        }
    }

    private void reload() {
        Promise<Void> done = Promise.promise();
        reloaded = done.future();
        reload(done);
    }

    private void reload(Promise<Void> done) {
        disk.committed()
                .compose(v -> loadRows())
                .onSuccess(done::complete)
                .onFailure(e -> vertx.setTimer(MIN_REFETCH_NS / 1_000_000, timer -> reload(done)));
    }

    private void charge() {
        memory.set(store.bytes()
                + (long) INDEX_BYTES * store.size()
                + store.shareBytes()
                + store.tombstones().bytes()
                + (long) RetainedTombstones.BYTES * (store.missing().size() + checks.size()));
    }

    private RetainedStore.OfferResult offer(Envelope envelope) {
        if (!PresentValues.isValue(envelope)) {
            return keep(envelope);
        }
        long nowNs = System.nanoTime();
        return hosts.admits(envelope, nowNs)
                ? keep(PresentValues.lasting(envelope, 0, nowNs))
                : RetainedStore.OfferResult.OLDER;
    }

    private RetainedStore.OfferResult keep(Envelope envelope) {
        limitStore();
        RetainedStore.OfferResult offered = store.offer(envelope, System.nanoTime());
        charge();
        if (offered == RetainedStore.OfferResult.FIRST || offered == RetainedStore.OfferResult.NEWER) {
            relay.onStored(envelope);
        }
        if (keeper.isWaiting()) {
            notes.wake();
        }
        return offered;
    }

    @Override
    public void onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case RETAINED -> relay.onNote(from, note.getRetained());
            case STORE_RETAINED -> keeper.onRequest(from, note.getStoreRetained());
            case RETAINED_STORED -> {
                commits.onRoom(from, note.getRetainedStored());
                requests.onAnswer(from, note.getRetainedStored());
            }
            default -> {}
        }
    }

    @Override
    public void onReset(NodeId peer) {
        requests.onReset(peer);
        sync.onReset(peer);
    }

    @Override
    public void onUp(NodeIdentity peer) {
        if (hosts.onUp(peer.id().value())) {
            // Its present values were refused, and it may be no neighbour.
            sync.clearIgnored();
        }
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        hosts.onDown(down.id().value(), down.reason(), System.nanoTime());
        dropHosts();
    }

    @Override
    public void tick() {
        commits.tick();
        for (String host : store.present().hosts()) {
            if (!host.isEmpty()
                    && host.length() <= NodeId.MAX_LENGTH
                    && notes.peers().isDraining(new NodeId(host))) {
                hosts.onDraining(host, System.nanoTime());
            }
        }
        dropHosts();
    }

    private void dropHosts() {
        List<String> due = hosts.takeDue(System.nanoTime());
        if (!due.isEmpty() && notes.peers().placement().lacksServer()) {
            onCutOff.run();
        }
        for (String host : due) {
            for (Retention.Version dropped : store.dropHost(host)) {
                deliver(RetainedSync.clearing(dropped), false);
                changed();
            }
        }
    }

    @Override
    public boolean advance() {
        keeper.advance();
        return requests.advance() || keeper.isWaiting();
    }

    /** Adds a subscription that gets the retained messages which are fetched from now on. */
    public void onSubscribe(long handle) {
        wanting.add(handle);
    }

    public void onUnsubscribe(long handle) {
        wanting.remove(handle);
    }

    /** Fetches what a peer has and this node lacks. */
    public void onPeerDiffers(Retention.PeerRetained peer) {
        sync.onPeerDiffers(peer, hash, System.nanoTime());
    }

    /** The access rules have changed, so peers may now give or take other messages. */
    public void compareAgain() {
        sync.clearIgnored();
    }

    public void onPeerRemoved(NodeId id) {
        sync.forget(id);
    }

    /** See {@link RetainedScans#matching}. */
    public Future<List<Envelope>> matching(List<String> filters, BooleanSupplier isWanted) {
        return scans.matching(filters, isWanted);
    }

    /** Removes expired messages, and notices room that has come back. */
    public void reap(long nowNs) {
        limitStore();
        refetchIfDue(nowNs);
        if (store.reap(nowNs)) {
            changed();
        } else {
            charge();
            gauges.update(store);
        }
    }

    public void setLimits(int messages, long maxBytes, long maxEvent) {
        if (maxEvent > maxEventBytes || (store.isOff() && messages > 0)) {
            sync.clearIgnored();
        }
        maxEventBytes = maxEvent;
        maxMessages = messages;
        maxStoreBytes = maxBytes;
        limitStore();
        changed();
    }

    private Retention.Restored restore(List<Envelope> messages) {
        List<Envelope> newer = messages.stream()
                .filter(message -> store.wants(RetainedStore.version(message)))
                .toList();
        return store.exceedsLimit(newer)
                ? new Retention.Restored(
                        List.of(),
                        Optional.of(audit.retainedLimitReached(newer.get(0).sender())))
                : new Retention.Restored(messages.stream().map(this::restore).toList(), Optional.empty());
    }

    private Retention.Version restore(Envelope envelope) {
        // Only its client can bring a present value back.
        if (!PresentValues.isMarked(envelope.messageId()) && isRestorable(envelope)) {
            onFetched(envelope);
        }
        return store.versionAfter(envelope);
    }

    /** A restored message is confirmed already, so it replaces an older one also in the reserve. A new topic needs room like a publish. */
    private boolean isRestorable(Envelope message) {
        limitStore();
        RetainedRoom.Growth growth = store.growth(message);
        return message.payload().isEmpty()
                || growth.messages() == 0
                || store.room().refusal(growth).isEmpty();
    }

    void onFetched(Envelope envelope) {
        if (!checks.holdsBack(envelope)) {
            take(envelope);
        }
    }

    /** Sets what runs before a sidecar without a server drops present values, whose clients may well be running. */
    void onCutOff(Runnable action) {
        onCutOff = action;
    }

    PresenceChecks checks() {
        return checks;
    }

    private void take(Envelope envelope) {
        if (EventSize.of(envelope) > maxEventBytes) {
            meters.refused(Meters.Refused.OVERSIZED);
            sync.ignore(envelope.messageId());
            if (!warnedOfOversized) {
                warnedOfOversized = true;
                LOG.warn(
                        "a peer has retained messages larger than {} bytes, they are ignored; set"
                                + " app.max-payload-bytes to the same value on every node topic={}",
                        maxEventBytes,
                        envelope.topic());
            }
            return;
        }
        boolean isNoNews = envelope.payload().isEmpty() && !store.has(envelope.topic());
        RetainedStore.OfferResult offered = offer(envelope);
        boolean first = offered == RetainedStore.OfferResult.FIRST;
        if (offered == RetainedStore.OfferResult.SAME || offered == RetainedStore.OfferResult.OLDER) {
            return;
        }
        changed();
        if (offered == RetainedStore.OfferResult.NO_ROOM) {
            // It is fetched again, and subscriptions must not get it each time.
            return;
        }
        if (isNoNews) {
            // The topic was cleared before any subscription got its message.
            return;
        }
        if (!envelope.messageId().isEmpty()) {
            fetchedIds.add(envelope.messageId());
        }
        deliver(
                PresentValues.isValue(envelope) ? PresentValues.lasting(envelope, 0, System.nanoTime()) : envelope,
                first);
    }

    private void deliver(Envelope envelope, boolean first) {
        List<Long> receivers = new ArrayList<>();
        for (Long handle : subscriptionsOfTopic.apply(envelope.topic())) {
            if (wanting.contains(handle)) {
                receivers.add(handle);
            }
        }
        if (!receivers.isEmpty()) {
            beforeFound.accept(envelope);
            bus.publish(Routing.RETAINED_FOUND, new Routing.RetainedFound(envelope, receivers, first));
        }
    }

    private void changed() {
        charge();
        gauges.update(store);
        if (isHashScheduled) {
            return;
        }
        isHashScheduled = true;
        vertx.setTimer(Math.max(COALESCE_MS, hashDurationMs * PAUSE_FACTOR), timer -> {
            isHashScheduled = false;
            long startedNs = System.nanoTime();
            long newHash = store.hash();
            hashDurationMs = (System.nanoTime() - startedNs) / 1_000_000;
            if (newHash != hash) {
                hash = newHash;
                bus.publish(Retention.LOCAL_RETAINED, new Retention.LocalRetained(hash));
            }
        });
    }
}
