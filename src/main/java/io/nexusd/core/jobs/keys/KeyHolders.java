package io.nexusd.core.jobs.keys;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.Checklist;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Servers;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyState;
import io.nexusd.proto.jobs.StoredKeyHolder;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Agrees on the one node that decides on the ids and owns the ordered jobs of each group. A node that needs a holder and knows no running one
 * asks all members, and claims the group if they know none either. Every node hands its keys to the highest claim. The claimant accepts jobs
 * when all members answer that it has their ids, and starts ordered jobs when it owns all of these too. That covers the first publish, a drain,
 * a failover, a restart and the end of a partition. Does no I/O. Not thread-safe.
 */
public final class KeyHolders {
    private static final long FIRST_PAUSE_NS = 10_000_000L;
    private static final int MAX_DOUBLINGS = 6;
    private static final long RETRY_NS = 250_000_000L;
    private static final int CLAIM_BYTES = 750;

    /** A turn of a drain stops looking for successors after this many claims in a row have found none. */
    private static final int KEPT_PER_TURN = 32;

    /** With the pauses between inquiries, a node waits about a second for a claimant with more jobs. */
    private static final int MAX_CONCESSIONS = 7;

    /** Longer than a failover. */
    private static final int TICKS_BETWEEN_WARNINGS = 30;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final JobDisk disk;
    private final Replication replication;
    private final Whereabouts whereabouts;
    private final Servers servers;
    private final IdStore ids;
    private final JobEffects effects;
    private final Freezes freezes;
    private final Predicate<String> hasUnconfirmed;
    private final Format1Keys format1;
    private final Polls<KeyState> polls;
    private final ClaimReviews reviews;
    private final Map<String, KeyClaim> claims = new LinkedHashMap<>();

    /** The claims for which something may have to be done. */
    private final Set<KeyClaim> unsettled = new LinkedHashSet<>();

    /** The own claims of a draining node, in the order of their turns. No event announces that a successor is ready. */
    private final SequencedSet<KeyClaim> kept = new LinkedHashSet<>();

    /** The kept claims whose ordered jobs go on here until their successor is ready. */
    private final Set<KeyClaim> serving = new HashSet<>();

    private final Checklist<String> handover = new Checklist<>(() -> this.claims.keySet());

    private boolean isAnnouncementDue;
    private boolean wasDraining;

    /** The result of {@link JobStore#vacate} in this {@link #advance}, which calls it once for all groups. */
    private Optional<Boolean> vacating = Optional.empty();

    /** Whether a drain has no time left to wait for a successor. */
    private boolean isLate;

    /** Creates the election of a node, whose keys stay here while new jobs under their name are unconfirmed. */
    public KeyHolders(JobParts parts, Predicate<String> hasUnconfirmed, Format1Keys format1) {
        peers = parts.peers();
        groups = parts.groups();
        store = parts.store();
        disk = parts.disk();
        effects = parts.effects();
        freezes = parts.freezes();
        replication = parts.replication();
        whereabouts = replication.whereabouts();
        servers = replication.servers();
        ids = replication.ids();
        this.hasUnconfirmed = hasUnconfirmed;
        this.format1 = format1;
        reviews = new ClaimReviews(parts);
        polls = new Polls<>(peers, KeyState.getDefaultInstance(), NotePeers.PATIENCE_NS, Integer.MAX_VALUE);
        store.segments().onKeyedJobs(this::onKeysMoved);
        replication.onIdsMoved(this::onKeysMoved);
        store.keyQueues()
                .setIncomplete(name -> whereabouts.ordered(name).areIncomplete()
                        || format1.hasOrderedRows(name)
                        || format1.awaitsOrderedJobs(name));
        replication.setHolders(name -> Optional.ofNullable(claims.get(name)).map(claim -> claim.node));
        ids.onStray(this::onStray);
        replication.onPartnerChanged(() -> stateKeepers(List.copyOf(claims.values())));
    }

    /** Takes a row of {@link Table#KEY_HOLDERS}. */
    public void restore(Row row) {
        if (!row.key().isEmpty()) {
            claim(row.key())
                    .restore(
                            RowStates.parse(row, StoredKeyHolder.parser()),
                            peers.clock().nowNs());
        }
    }

    public KeyClaim claim(String group) {
        return claims.computeIfAbsent(group, name -> {
            reviews.onAdded(name);
            return new KeyClaim(name, peers.clock().nowNs());
        });
    }

    public Collection<KeyClaim> claims() {
        return claims.values();
    }

    /** Has the holder of a group found, because this node has got keys for it. */
    public KeyClaim attend(String group) {
        unsettled.add(claim(group));
        reviews.request(group);
        return claim(group);
    }

    private void onKeysMoved(String group) {
        KeyClaim claim = attend(group);
        claim.areIdsLent = false;
        hurry(claim);
    }

    /** Keys may have arrived for which the inquiries of this holder have waited, with growing pauses. */
    private void hurry(KeyClaim claim) {
        if (isOwn(claim) && !claim.isComplete && !freezes.isThawing()) {
            claim.inquiries = 0;
            claim.nextInquiryNs = peers.clock().nowNs();
        }
    }

    private void onStray(IdTable.Entry entry) {
        KeyClaim claim = attend(entry.group());
        if (claim.unsentIds != null) {
            claim.unsentIds.add(entry);
        }
    }

    public boolean isOwn(KeyClaim claim) {
        return peers.self().equals(claim.node);
    }

    /** The node to which jobs can be submitted now. If there is none, this node looks for one. */
    public Optional<NodeId> find(KeyClaim claim) {
        if (claim.isReady || (claim.node != null && peers.isReachable(claim.node))) {
            return Optional.of(claim.node);
        }
        attend(claim.group).isWanted = !peers.placement().submitsJobs();
        return Optional.empty();
    }

    /** Takes the claim that a note states, and returns the highest one of its group. */
    public KeyClaim learn(KeyHolder stated) {
        KeyClaim claim = claim(stated.getGroup());
        if (claim.adopt(stated, peers.clock().nowNs())) {
            apply(attend(claim.group));
            replication.reviewKeys(claim.group);
            if (disk.isOn()) {
                disk.put(Table.KEY_HOLDERS, claim.group, 0, claim.row(), null);
            }
        }
        return claim;
    }

    private void apply(KeyClaim claim) {
        ids.setHeld(claim.group, isOwn(claim));
        store.keyQueues().setHeld(claim.group, claim.isComplete);
    }

    public static Note note(KeyClaim claim, KeyNote.Builder content) {
        Wire.Keys.Builder keys = Wire.Keys.newBuilder().setNote(content.setHolder(claim.holder));
        return Note.newBuilder().setKeys(keys).build();
    }

    /** Takes an announcement, an inquiry or its answer. */
    public void onNote(NodeId from, Note received) {
        KeyNote note = received.getKeys().getNote();
        KeyClaim claim = learn(note.getHolder());
        if (note.hasInquiry()) {
            KeyState.Builder state = state(claim);
            state.setHasOrderedJobs(state.getHasOrderedJobs() || format1.awaitsOrderedJobs(claim.group));
            claim.hasStatedKeys = state.getHasKeys() || state.getHasOrderedJobs();
            peers.waves()
                    .answer(
                            from,
                            received,
                            note(
                                    claim,
                                    KeyNote.newBuilder()
                                            .setSerial(note.getSerial())
                                            .setState(state)));
        } else if (note.hasState()) {
            polls.onAnswer(from, note.getSerial(), note.getState());
        } else {
            hurry(claim);
        }
    }

    private KeyState.Builder state(KeyClaim claim) {
        Whereabouts.Ordered ordered = whereabouts.ordered(claim.group);
        KeyState.Builder state = KeyState.newBuilder()
                .addAllStranded(servers.stranded())
                .setHasKeys(hasIds(claim)
                        || whereabouts.areIdsMoving(claim.group)
                        || ordered.isUnread()
                        || format1.awaitsIds(claim))
                .setHasOrderedJobs(hasOrderedJobs(claim))
                .setHasLostJobs(groups.named(claim.group).stream().anyMatch(group -> whereabouts.hasLost(group.key)))
                .setKnewHolder(true);
        if (ordered.bodies() > 0 && !peers.isDraining(peers.self())) {
            state.addOrderedBodies(ordered.bodies());
        }
        if (ordered.lastNumber() > 0) {
            state.addLastNumbers(ordered.lastNumber());
        }
        Stream.of(Stream.ofNullable(claim.node).filter(peers::isMember), ordered.owners().stream())
                .flatMap(sources -> sources)
                .forEach(source -> state.addSources(source.value()));
        return state;
    }

    /** Whether this node has ids that no running holder is known to have. */
    private boolean hasIds(KeyClaim claim) {
        boolean isRunning = claim.node != null && peers.isMember(claim.node);
        boolean areSent = isRunning && claim.unsentIds != null && claim.unsentIds.isEmpty() && !claim.isSendingIds;
        return hasUnconfirmed.test(claim.group)
                || (!areSent && !ids.table().of(claim.group).isEmpty())
                || (!(isRunning && claim.areIdsLent) && whereabouts.ownsIds(claim.group));
    }

    public boolean hasOrderedJobs(KeyClaim claim) {
        return whereabouts.ordered(claim.group).areHere() || format1.hasOrderedRows(claim.group);
    }

    public boolean hasKeys(KeyClaim claim) {
        return hasIds(claim) || hasOrderedJobs(claim);
    }

    /** Whether a draining node has ids that no other node is known to have. */
    public boolean hasIdsToHandOver() {
        return !handover.all(name -> {
            KeyClaim claim = claims.get(name);
            return claim == null || !mustPassIds(claim) || !hasIds(claim);
        });
    }

    private boolean mustPassIds(KeyClaim claim) {
        return isOwn(claim) ? !disk.isOn() || peers.isRetiring() : claim.node != null && peers.isReachable(claim.node);
    }

    /** A member has come or gone, or notes to or from it may have been lost. */
    public void onChanged(NodeId member, boolean mayBeUninformed) {
        // A sidecar asks a server when it needs a holder. An announcement for each that starts would reach every other
        // one too.
        isAnnouncementDue |= mayBeUninformed && !peers.placement().isSidecar(member);
        for (KeyClaim claim : claims.values()) {
            // Its answer may never come, so the inquiry ends without a result.
            polls.onAnswer(
                    member,
                    claim.poll,
                    KeyState.newBuilder()
                            .setHasKeys(true)
                            .setHasOrderedJobs(true)
                            .build());
            if (mayBeUninformed && (member.equals(claim.node) || (isOwn(claim) && peers.isLinked(member)))) {
                peers.send(member, note(claim, KeyNote.newBuilder()));
            }
        }
        attendAll();
    }

    private void attendAll() {
        ids.table().names().forEach(this::claim);
        whereabouts.keyedNames().forEach(this::claim);
        unsettled.addAll(claims.values());
    }

    /** Returns whether something waits for a timeout. */
    public boolean advance() {
        vacating = Optional.empty();
        if (claims.isEmpty()) {
            return false;
        }
        if (wasDraining != peers.isDraining(peers.self())) {
            wasDraining = !wasDraining;
            unsettled.addAll(claims.values());
        }
        boolean isAsking = polls.advance();
        offerKept();
        for (KeyClaim claim : List.copyOf(unsettled)) {
            if (settle(claim)) {
                unsettled.remove(claim);
            }
        }
        return isAsking || !unsettled.isEmpty() || kept.size() > KEPT_PER_TURN;
    }

    private void offerKept() {
        int misses = 0;
        while (misses < Math.min(KEPT_PER_TURN, kept.size())) {
            KeyClaim claim = kept.removeFirst();
            offer(claim);
            misses = kept.contains(claim) ? misses + 1 : 0;
        }
    }

    /** Passes an own claim to a successor, if this node is to give it up and one is ready. */
    private void offer(KeyClaim claim) {
        boolean isDraining = peers.isDraining(peers.self());
        release(claim);
        if (isOwn(claim) && (isDraining || peers.placement().isOutranked() || hasWorseDisk())) {
            Optional<NodeId> successor = successor(claim);
            if (successor.filter(node -> mayAwait(claim, node)).isPresent()) {
                serving.add(claim);
            } else {
                successor.ifPresent(node -> appoint(claim, node));
            }
        }
        if (isDraining && isOwn(claim)) {
            kept.add(claim);
        }
    }

    private void release(KeyClaim claim) {
        kept.remove(claim);
        serving.remove(claim);
    }

    /** Takes the next step, and returns whether none remains. */
    private boolean settle(KeyClaim claim) {
        offer(claim);
        if (claim.node != null && peers.isMember(claim.node)) {
            claim.awaited = List.of();
            return passOn(claim);
        }
        if (claim.isComplete) {
            return true;
        }
        boolean isNeeded = isOwn(claim) || claim.isWanted || hasKeys(claim);
        if (isNeeded
                && claim.poll == 0
                && claim.nextInquiryNs - peers.clock().nowNs() <= 0
                && (peers.joining().isSettled(true) || peers.joining().isLeftAlone())
                // A node that only the members know may be the holder.
                && !(claim.node == null && peers.joining().expectsNamed())
                && !servers.mayBeStarting()
                && !format1.awaitsIds(claim)) {
            inquire(claim);
        }
        return !isNeeded;
    }

    /** Whether this draining node goes on with its ordered jobs, because its successor could not start any yet, or the handover would take long. */
    private boolean mayAwait(KeyClaim claim, NodeId successor) {
        return peers.isDraining(peers.self())
                && !isLate
                && claim.isComplete
                && disk.isOn()
                && !hasWorseDisk()
                && (whereabouts.isCatchingUp(claim.group, successor) || (hasOrderedJobs(claim) && isVacating()));
    }

    private boolean isVacating() {
        if (vacating.isEmpty()) {
            vacating = Optional.of(store.vacate());
        }
        return vacating.get();
    }

    /** A drain has reached its handover, or a later phase. */
    public void proceed(DrainPhase phase) {
        isLate = phase != DrainPhase.HANDOVER;
        unsettled.addAll(kept);
    }

    /** Whether {@link #advance} keeps keys here until their successor is ready. */
    public boolean isServingInDrain() {
        return !serving.isEmpty();
    }

    /** Gives the keys to a holder that runs, and returns whether none are left. The ordered jobs move with their segments. */
    private boolean passOn(KeyClaim claim) {
        if (!claim.areIdsLent || claim.isLendingDue) {
            claim.isLendingDue = false;
            claim.areIdsLent = replication.lentIds().lend(claim.group, claim.node);
        }
        if (!hasKeys(claim)) {
            if (claim.hasStatedKeys) {
                claim.hasStatedKeys = false;
                peers.send(claim.node, note(claim, KeyNote.newBuilder()));
            }
            return true;
        }
        // Jobs do not move to a node that would keep them without a replica.
        boolean isBetterHere =
                replication.isLessSafe(claim.node) && !peers.placement().isAbove(claim.node);
        if (isBetterHere && hasOrderedJobs(claim) && !peers.isDraining(peers.self())) {
            appoint(claim, peers.self());
        } else if (!(claim.unsentIds == null ? ids.table().of(claim.group) : claim.unsentIds).isEmpty()
                && !claim.isSendingIds
                && !hasUnconfirmed.test(claim.group)
                && peers.isReachable(claim.node)
                && !peers.isRestricted(claim.node)
                && claim.retryNs - peers.clock().nowNs() <= 0) {
            sendIds(claim);
        }
        return false;
    }

    private void sendIds(KeyClaim claim) {
        List<IdTable.Entry> entries = claim.unsentIds;
        claim.unsentIds = new ArrayList<>();
        claim.isSendingIds = true;
        Consumer<Boolean> reply = isTaken -> {
            claim.isSendingIds = false;
            if (!isTaken) {
                claim.unsentIds = null;
                claim.retryNs = peers.clock().nowNs() + RETRY_NS;
            }
        };
        if (entries == null) {
            replication.sendAllIds(claim.node, claim.group, reply);
        } else {
            replication.sendIds(claim.node, entries, reply);
        }
    }

    /** Whether other servers would confirm jobs with keys sooner, or at all. */
    private boolean hasWorseDisk() {
        return disk.isFailing() || (disk.isSlow() && replication.hasTwoFitServers());
    }

    private Optional<NodeId> successor(KeyClaim claim) {
        boolean isDraining = peers.isDraining(peers.self());
        List<NodeId> heirs = peers.placement()
                .heirs(
                        node -> isDraining
                                || peers.placement().isAbove(node)
                                || (hasWorseDisk() && replication.isFit(node)),
                        disk.isOn() || !hasKeys(claim));
        return whereabouts
                .bestHolder(claim.group, heirs)
                .or(() -> heirs.stream().findFirst().filter(any -> !hasKeys(claim)));
    }

    /** The members that may have keys. A sidecar has some only as the last holder before a server. */
    private List<NodeId> electorate(KeyClaim claim) {
        return Stream.concat(
                        peers.placement().jobOwners().stream(),
                        peers.members().stream().filter(member -> member.value().equals(claim.holder.getPredecessor())))
                .distinct()
                .toList();
    }

    /** After a freeze another node may have gone on, so each claim is checked again. */
    public void onFrozen() {
        if (peers.joining().hasMet()) {
            for (KeyClaim claim : claims.values()) {
                claim.isReady = false;
                claim.isComplete = false;
                claim.nextInquiryNs = peers.clock().nowNs() + Freezes.THAW_NS;
                apply(claim);
            }
            attendAll();
        }
    }

    private void appoint(KeyClaim claim, NodeId node) {
        announce(learn(KeyHolder.newBuilder()
                .setGroup(claim.group)
                .setNode(node.value())
                .setPredecessor(isOwn(claim) ? peers.self().value() : "")
                .addAllKeepers(claim.holder.getKeepersList())
                .setEpoch(Math.max(claim.holder.getEpoch() + 1, peers.clock().next()))
                .build()));
    }

    /** Tells the servers with disks which disks have the keys of some groups, as soon as the partner has acknowledged the ids. */
    private void stateKeepers(List<KeyClaim> some) {
        Optional<NodeId> partner = replication.idPartner();
        replication.durability().await(Durability.Scope.ADDITIONS, outcome -> {
            if (!partner.equals(replication.idPartner())) {
                return;
            }
            List<NodeId> stored =
                    peers.members().stream().filter(peers.placement()::hasDisk).toList();
            for (KeyClaim claim : some) {
                if (claim.equals(claims.get(claim.group)) && hasOtherKeepers(claim)) {
                    learn(claim.holder.toBuilder()
                            .setRevision(claim.holder.getRevision() + 1)
                            .clearKeepers()
                            .addAllKeepers(keepersOf(claim))
                            .build());
                    stored.forEach(server -> peers.send(server, note(claim, KeyNote.newBuilder())));
                }
            }
        });
    }

    /** Older ordered jobs stay at a former partner. The present one does not know of them, and would start the later jobs of their keys. */
    private List<String> keepersOf(KeyClaim claim) {
        Optional<NodeId> partner =
                replication.idPartner().filter(node -> whereabouts.isReplicaOfOrdered(claim.group, node));
        return Stream.concat(Stream.of(servers.directory()), partner.stream().map(servers::storeOf))
                .toList();
    }

    private boolean hasOtherKeepers(KeyClaim claim) {
        return claim.isReady && disk.isOn() && !keepersOf(claim).equals(claim.holder.getKeepersList());
    }

    /** Sidecars have keys only if one of them is the holder. Otherwise the answer to their next submission tells them in time. */
    private void announce(KeyClaim claim) {
        List<NodeId> concerned = peers.placement().isSidecar(claim.node) ? peers.members() : electorate(claim);
        peers.waves().tell(concerned, note(claim, KeyNote.newBuilder()));
    }

    private void inquire(KeyClaim claim) {
        List<NodeId> members = electorate(claim);
        KeyHolder before = claim.holder;
        KeyState own = state(claim).setHasKeys(false).setHasOrderedJobs(false).build();
        claim.nextInquiryNs = peers.clock().nowNs() + (FIRST_PAUSE_NS << Math.min(MAX_DOUBLINGS, claim.inquiries++));
        polls.ask(
                members,
                id -> {
                    claim.poll = id;
                    polls.onAnswer(peers.self(), id, own);
                    return note(claim, KeyNote.newBuilder().setSerial(id).setInquiry(true));
                },
                (some, other) -> some.toBuilder().mergeFrom(other).build(),
                (others, silent) -> {
                    claim.poll = 0;
                    if (silent.isEmpty()
                            && KeyClaim.BY_TERM.compare(before, claim.holder) == 0
                            && members.equals(electorate(claim))
                            && others.getSourcesList().stream().allMatch(this::isRunning)) {
                        conclude(claim, others);
                    }
                });
    }

    private boolean isRunning(String process) {
        return process.equals(peers.self().value()) || peers.isMember(new NodeId(process));
    }

    /** All nodes that may have keys have answered, and none knows a higher claim. */
    private void conclude(KeyClaim claim, KeyState others) {
        boolean haveOthersKeys = others.getHasKeys() || others.getHasOrderedJobs();
        if (!isOwn(claim)) {
            if (!awaitsDirectories(claim, haveOthersKeys, others.getStrandedList())
                    && (hasKeys(claim) || !haveOthersKeys)
                    && !concedes(claim, others)) {
                appoint(claim, peers.self());
            }
            return;
        }
        Whereabouts.Ordered ordered = whereabouts.ordered(claim.group);
        boolean wasReady = claim.isReady;
        if (others.getHasLostJobs()) {
            claim.lossUntilNs = peers.clock().nowNs() + Whereabouts.RECENT_LOSS_NS;
        }
        others.getLastNumbersList().forEach(store.keyQueues()::onNumber);
        store.keyQueues().onNumber(ordered.lastNumber());
        claim.isReady |= !others.getHasKeys() && !ordered.isUnread() && !whereabouts.areIdsUnknown(claim.group);
        claim.isComplete = claim.isReady && !haveOthersKeys;
        apply(claim);
        if (claim.isReady && !wasReady) {
            effects.holding(claim.group);
            if (disk.isOn()) {
                stateKeepers(List.of(claim));
            }
        }
    }

    /** Whether another node is to claim the group first. No ordered job starts before the holder has a copy of all. */
    private boolean concedes(KeyClaim claim, KeyState others) {
        long own = whereabouts.ordered(claim.group).bodies();
        return others.getOrderedBodiesList().stream().anyMatch(bodies -> bodies > own)
                && claim.concessions++ < MAX_CONCESSIONS;
    }

    /**
     * Whether the latest keys may be on disks that are away: a server may have run after this node, or two servers have ended together and left no
     * copy behind.
     */
    private boolean awaitsDirectories(KeyClaim claim, boolean haveOthersKeys, List<String> stranded) {
        List<String> awaited = claim.node == null
                ? List.of()
                : servers.awaited().isEmpty()
                                && Keepers.areAway(
                                        claim.holder.getKeepersList(),
                                        servers::isRunning,
                                        haveOthersKeys || hasKeys(claim))
                        ? stranded.stream().distinct().toList()
                        : servers.awaited();
        boolean isNew = claim.awaited.isEmpty() && !awaited.isEmpty();
        claim.awaited = awaited;
        if (isNew) {
            effects.warn(problem(claim));
        }
        return !awaited.isEmpty();
    }

    /** Why a group takes no job with a key at present. */
    public String problem(KeyClaim claim) {
        String subject = "the deduplication ids and ordered jobs of the group '" + claim.group + "' ";
        if (!claim.awaited.isEmpty()) {
            return subject + "are in the data directory of " + String.join(" or ", claim.awaited)
                    + "; start all nodes, or lower jobs.holder-wait-ms to go on without them";
        }
        return subject + "are out of reach"
                + (claim.node == null ? "" : " (their holder is " + peers.name(claim.node) + ")")
                + "; publish again later, and check that all nodes reach each other";
    }

    /** To be called about once a second. */
    public void tick() {
        if (isAnnouncementDue || (ids.holdsAny() && (peers.placement().isOutranked() || hasWorseDisk()))) {
            attendAll();
        }
        unsettled.forEach(claim -> reviews.request(claim.group));
        List<KeyClaim> outdated = new ArrayList<>();
        for (String name : reviews.next()) {
            KeyClaim claim = claim(name);
            unsettled.add(claim);
            if (groups.named(claim.group).isEmpty()
                    && ids.table().of(claim.group).isEmpty()
                    && !hasKeys(claim)
                    && !claim.isWanted
                    && claim.poll == 0) {
                unsettled.remove(claims.remove(claim.group));
                release(claim);
                reviews.onRemoved(name);
                ids.setHeld(claim.group, false);
                store.keyQueues().setHeld(claim.group, false);
                disk.delete(Table.KEY_HOLDERS, claim.group, 0, 0);
            } else if (isAnnouncementDue && isOwn(claim)) {
                announce(claim);
            }
            if (hasOtherKeepers(claim)) {
                outdated.add(claim);
            }
            claim.isWanted = false;
            claim.isLendingDue = true;
            warnIfStalled(claim);
            // Time alone ends a stall, and a loan of ids.
            if (claim.stalledTicks > 0 || (!isOwn(claim) && whereabouts.ownsIds(name))) {
                reviews.request(name);
            }
        }
        if (!outdated.isEmpty()) {
            stateKeepers(outdated);
        }
        isAnnouncementDue = false;
    }

    private void warnIfStalled(KeyClaim claim) {
        claim.stalledTicks =
                isOwn(claim) && whereabouts.ordered(claim.group).areIncomplete() ? claim.stalledTicks + 1 : 0;
        if (claim.stalledTicks > 0 && claim.stalledTicks % TICKS_BETWEEN_WARNINGS == 0) {
            effects.warn(
                    "the ordered jobs of the group '" + claim.group
                            + "' wait for a server or its disk; start the nodes that GROUPS names, check their disks, or lower jobs.holder-wait-ms");
        }
    }

    public long bytes() {
        return (long) CLAIM_BYTES * claims.size();
    }
}
