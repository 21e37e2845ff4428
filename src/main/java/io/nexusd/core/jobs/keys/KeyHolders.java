package io.nexusd.core.jobs.keys;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyState;
import io.nexusd.proto.jobs.StoredKeyHolder;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Agrees on the one node that has the ids and ordered jobs of each group. A node that needs a holder and knows no running one asks all
 * members, and claims the group if they know none either. Every node hands its keys to the highest claim, and the claimant begins when
 * all members answer that they have none left. That covers the first publish, a drain, a failover, a restart and the end of a partition.
 * Does no I/O. Not thread-safe.
 */
public final class KeyHolders {
    private static final long FIRST_PAUSE_NS = 10_000_000L;

    private static final int MAX_DOUBLINGS = 6;
    private static final int CLAIM_BYTES = 700;
    private static final int MAX_PROCESSES = 32;

    /** The ids and ordered jobs of this node. */
    interface Keys {
        boolean has(String group);

        /** Whether some are on their way to another node. */
        boolean isLeaving(String group);

        /** Whether jobs of an earlier process are still on disk alone. */
        boolean areOnDisk(String group);

        /** Whether these can be expected to return before any job is done. */
        boolean isLoading();

        /** The owners whose replicas on this node include keys. */
        List<NodeId> replicated();

        /** Whether this node has taken over the replicas of a holder. */
        boolean wereAdopted(NodeId holder);

        /** Whether it has taken over only the beginning of a snapshot. */
        boolean areIncomplete(NodeId holder);

        /** Whether this node has stored replicas of a holder, and leaves them alone because that may have run later. */
        boolean areWithheld(NodeId holder);

        /** The member that has the data directory of an ended process. A failing disk may not have recorded that process itself. */
        Optional<NodeId> successor(NodeId process);

        /** Whether a data directory may appear in a moment. */
        boolean expectsDirectory();

        /** The processes whose data directories are not waited for. */
        List<String> dismissed();

        /** Whether the data directory of a process was replaced, or has been missing for the longest wait. */
        boolean isWrittenOff(NodeId process);

        /** Whether a process has drained with a part of its state left in a data directory that may yet return. */
        boolean isStranded(String process);

        /** Continues to move the keys of a group to its holder. */
        void handOver(KeyHolder holder);
    }

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final JobDisk disk;
    private final Replication replication;
    private final JobEffects effects;
    private final Supplier<JobRules> rules;
    private final Keys keys;
    private final Polls<KeyState> polls;
    private final Map<String, KeyClaim> claims = new LinkedHashMap<>();

    /** The claims for which something may have to be done. */
    private final Set<KeyClaim> unsettled = new LinkedHashSet<>();

    private Optional<NodeId> standby = Optional.empty();
    private boolean isAnnouncementDue;

    /** The earlier processes of this directory, the latest first. */
    private List<String> processes = List.of();

    KeyHolders(JobParts parts, Replication replication, Supplier<JobRules> rules, Keys keys) {
        peers = parts.peers();
        groups = parts.groups();
        store = parts.store();
        disk = parts.disk();
        effects = parts.effects();
        this.rules = rules;
        this.keys = keys;

        this.replication = replication;
        polls = new Polls<>(peers, KeyState.getDefaultInstance(), NotePeers.PATIENCE_NS, Integer.MAX_VALUE);

        store.keyQueues().onFirstJob(group -> setOrderedRows(attend(group), true));
        store.horizons().onRows(group -> setSpilled(group, true));
    }

    void restore(String group, StoredKeyHolder row) {
        if (group.isEmpty()) {
            processes = row.getProcessesList();
        } else {
            claim(group).restore(row, peers.clock().nowNs());
        }
    }

    /** Notes this process in its directory, before any claim can name it. */
    void onRestored() {
        StoredKeyHolder row = StoredKeyHolder.newBuilder()
                .addProcesses(peers.self().value())
                .addAllProcesses(processes.subList(0, Math.min(processes.size(), MAX_PROCESSES)))
                .build();
        disk.put(Table.KEY_HOLDERS, "", 0, Bytes.wrap(row.toByteArray()), null);
    }

    public KeyClaim claim(String group) {

        return claims.computeIfAbsent(
                group, name -> new KeyClaim(name, peers.clock().nowNs()));
    }

    private KeyClaim attend(String group) {
        unsettled.add(claim(group));
        return claim(group);
    }

    boolean isRestoring(String group) {
        return claims.containsKey(group) && claims.get(group).isRestoring;
    }

    boolean isOwn(KeyClaim claim) {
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
            store.keyQueues().setHeld(claim.group, claim.isReady);
            store(attend(claim.group));
        }
        return claim;
    }

    private void store(KeyClaim claim) {
        if (disk.isOn()) {
            disk.put(Table.KEY_HOLDERS, claim.group, 0, claim.row(), null);
        }
    }

    private void setOrderedRows(KeyClaim claim, boolean hasAny) {
        if (claim.hasOrderedRows != hasAny) {
            claim.hasOrderedRows = hasAny;
            store(claim);
        }
    }

    /** Notes whether ordered jobs under a shared filter may have spilled, so that the next holder asks for them. */
    void setSpilled(String group, boolean mayBe) {
        KeyClaim claim = claim(SharedFilter.nameOf(group));
        if (mayBe ? claim.spilled.add(group) : claim.spilled.remove(group)) {
            store(claim);
        }
    }

    List<NodeId> replicatedOwners() {
        return keys.replicated();
    }

    public static Note note(KeyClaim claim, KeyNote.Builder content) {
        Wire.Keys.Builder keys = Wire.Keys.newBuilder().setNote(content.setHolder(claim.holder));
        return Note.newBuilder().setKeys(keys).build();
    }

    KeyState state(KeyClaim claim) {
        List<String> dismissed = dismissed(claim);
        KeyState.Builder state = KeyState.newBuilder()
                .setHasKeys(hasKeys(claim))
                .addAllSpilled(claim.spilled)
                .setKnewHolder(claim.wasMember && (disk.isOn() || !peers.isRanked() || keys.wereAdopted(claim.node)))
                .addAllProcesses(
                        claim.node == null || isRunning(claim.node.value()) || keys.areWithheld(claim.node)
                                ? List.of()
                                : processes)
                .addAllProcesses(dismissed)
                .addAllDismissed(dismissed);
        Optional<NodeId> successor = Optional.ofNullable(claim.node).flatMap(keys::successor);
        if (claim.node != null && (successor.isPresent() || replacesOnlyDirectory(claim))) {
            state.addProcesses(claim.node.value());
        }
        // It has the keys, and the node that asks may not have met it yet.
        successor.ifPresent(source -> state.addSources(source.value()));
        Stream.concat(Stream.ofNullable(claim.node).filter(peers::isMember), keys.replicated().stream())
                .forEach(source -> state.addSources(source.value()));
        return state.build();
    }

    /** One missing directory is dismissed because another has its replicas. That does not hold for a holder whose standby is missing too. */
    private List<String> dismissed(KeyClaim claim) {
        List<String> dismissed = keys.dismissed();
        Set<String> directories = claim.holder.getDirectoriesMap().keySet();
        return directories.size() > 1 && dismissed.containsAll(directories) && !keys.isWrittenOff(claim.node)
                ? dismissed.stream()
                        .filter(process -> !process.equals(claim.node.value()))
                        .toList()
                : dismissed;
    }

    /** Whether this node has taken the place of an ended holder that had no standby with a disk. */
    private boolean replacesOnlyDirectory(KeyClaim claim) {
        return disk.isOn()
                && !isRunning(claim.node.value())
                && claim.holder.getDirectoriesMap().equals(Map.of(claim.node.value(), peers.name(peers.self())));
    }

    boolean hasKeys(KeyClaim claim) {
        return claim.isRestoring || keys.has(claim.group);
    }

    void onState(NodeId from, long poll, KeyState state) {
        polls.onAnswer(from, poll, state);
    }

    /** A member has come or gone, or notes to or from it may have been lost. */
    public void onChanged(NodeId member, boolean mayBeUninformed) {
        isAnnouncementDue |= mayBeUninformed;
        for (KeyClaim claim : claims.values()) {
            // Its answer may never come, so the inquiry ends without a result.
            polls.onAnswer(
                    member, claim.poll, KeyState.newBuilder().setHasKeys(true).build());
            if (mayBeUninformed && (member.equals(claim.node) || (isOwn(claim) && peers.isLinked(member)))) {
                peers.send(member, note(claim, KeyNote.newBuilder()));
            }
        }
        attendAll();
    }

    private void attendAll() {
        store.ids().table().names().forEach(this::claim);
        unsettled.addAll(claims.values());
    }

    /** Returns whether something waits for a timeout. */
    public boolean advance() {
        if (claims.isEmpty()) {
            return false;
        }
        if (peers.isDraining(peers.self())
                || !standby.equals(replication.standby().node())) {
            standby = replication.standby().node();
            attendAll();
        }
        boolean isAsking = polls.advance();
        for (KeyClaim claim : List.copyOf(unsettled)) {
            if (settle(claim)) {
                unsettled.remove(claim);
            }
        }
        return isAsking || !unsettled.isEmpty();
    }

    /** Takes the next step, and returns whether none remains. */
    private boolean settle(KeyClaim claim) {
        claim.isRestoring = claim.isRestoring && keys.areOnDisk(claim.group);
        if (isOwn(claim) && (peers.isDraining(peers.self()) || peers.placement().isOutranked())) {
            successor(claim).ifPresent(node -> appoint(claim, node));
        }
        if (!claim.spilled.isEmpty()
                && claim.node != null
                && peers.isMember(claim.node)
                && !peers.has(claim.node, Capability.ORDERED_SPILL)
                && !peers.isDraining(peers.self())) {
            // That holder would never fetch them.
            appoint(claim, peers.self());
        }
        if (claim.node != null && peers.isMember(claim.node)) {
            claim.wasMember = true;
            claim.seenNs = peers.clock().nowNs();
            claim.awaited = List.of();
            keys.handOver(claim.holder);
            return !hasKeys(claim);
        }
        if (claim.isReady) {
            nameDirectories(claim);
            return true;
        }
        boolean isNeeded = isOwn(claim) || claim.isWanted || hasKeys(claim);
        if (isNeeded
                && claim.poll == 0
                && claim.nextInquiryNs - peers.clock().nowNs() <= 0
                && (peers.joining().isSettled(true) || peers.joining().isLeftAlone())
                // A node that only the members know may be the holder.
                && !(claim.node == null && peers.joining().expectsNamed())
                && !keys.expectsDirectory()) {
            inquire(claim);
        }
        return !isNeeded;
    }

    /** Of the best rank, the standby has the room for the keys, since it has their replicas. */
    private Optional<NodeId> successor(KeyClaim claim) {
        List<NodeId> heirs = peers.placement()
                .heirs(
                        node -> peers.has(
                                        node,
                                        claim.spilled.isEmpty() ? Capability.JOB_STATUS : Capability.ORDERED_SPILL)
                                && (peers.isDraining(peers.self())
                                        || peers.placement().isAbove(node)),
                        disk.isOn() || !hasKeys(claim));
        return standby.filter(heirs::contains).or(() -> heirs.stream().findFirst());
    }

    /** A node that states no rank may have one. */
    private boolean hasDirectory(NodeId node) {
        return node.equals(peers.self())
                || peers.placement().hasDisk(node)
                || (!peers.placement().statesRank(node) && peers.has(node, Capability.JOB_STATUS));
    }

    /** The members that may have keys. A sidecar has some only as the last holder before a server. */
    private List<NodeId> electorate(KeyClaim claim) {
        return Stream.concat(
                        peers.placement().jobOwners(Capability.JOB_STATUS).stream(),
                        peers.members(Capability.JOB_STATUS).stream()
                                .filter(member -> member.value().equals(claim.holder.getPredecessor())))
                .distinct()
                .toList();
    }

    /** After a freeze the standby may have gone on, so each claim is checked again. */
    public void onFrozen() {
        if (peers.joining().hasMet()) {
            for (KeyClaim claim : claims.values()) {
                claim.isReady = false;
                claim.nextInquiryNs = peers.clock().nowNs() + Freezes.THAW_NS;
                store.keyQueues().setHeld(claim.group, false);
            }
            attendAll();
        }
    }

    /** Takes a group back from a holder without a standby, if its jobs have two copies here. Returns whether this node is the holder. */
    boolean reclaim(KeyClaim claim, NodeId holder) {
        if (holder.equals(claim.node)
                && !peers.isDraining(peers.self())
                && !peers.placement().isAbove(holder)
                && replication.copies() == 2) {
            appoint(claim, peers.self());
            // As the standby of this node, it has turned its replicas into jobs.
            replication.standby().onReset(holder);
        }
        return isOwn(claim);
    }

    private void appoint(KeyClaim claim, NodeId node) {
        KeyHolder.Builder next = KeyHolder.newBuilder()
                .setGroup(claim.group)
                .setNode(node.value())
                .setPredecessor(isOwn(claim) ? peers.self().value() : "")
                .setEpoch(Math.max(claim.holder.getEpoch() + 1, peers.clock().next()));
        if (disk.isOn()) {
            Stream.of(peers.self(), node)
                    .filter(this::hasDirectory)
                    .forEach(one -> next.putDirectories(one.value(), peers.name(one)));
        }
        announce(learn(next.build()));
    }

    private void nameDirectories(KeyClaim claim) {
        Map<String, String> directories = new TreeMap<>();
        if (disk.isOn()) {
            Stream.concat(Stream.of(peers.self()), standby.filter(this::hasDirectory).stream())
                    .forEach(node -> directories.put(node.value(), peers.name(node)));
        }
        if (!directories.equals(claim.holder.getDirectoriesMap())) {
            announce(learn(claim.holder.toBuilder()
                    .setRevision(claim.holder.getRevision() + 1)
                    .clearDirectories()
                    .putAllDirectories(directories)
                    .build()));
        }
    }

    private void announce(KeyClaim claim) {
        peers.waves().tell(Capability.JOB_STATUS, note(claim, KeyNote.newBuilder()));
    }

    private void inquire(KeyClaim claim) {
        List<NodeId> members = electorate(claim);
        KeyHolder before = claim.holder;
        // Their receiver may answer before it has them.
        boolean areLeaving = keys.isLeaving(claim.group);
        claim.nextInquiryNs = peers.clock().nowNs() + (FIRST_PAUSE_NS << Math.min(MAX_DOUBLINGS, claim.inquiries++));
        polls.ask(
                members,
                id -> {
                    claim.poll = id;
                    polls.onAnswer(
                            peers.self(),
                            id,
                            state(claim).toBuilder().setHasKeys(areLeaving).build());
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
        if (isOwn(claim)) {
            claim.seenNs = others.getHasKeys() ? peers.clock().nowNs() : claim.seenNs;
            claim.isOwed = others.getHasKeys() || awaitsPredecessor(claim);
            claim.isReady = !claim.isOwed && !(claim.isRestoring && keys.isLoading());
            store.keyQueues().setHeld(claim.group, claim.isReady);
            if (claim.isReady) {
                others.getSpilledList()
                        .forEach(group -> store.horizons().obtain(group).reset());
                effects.holding(claim.group);
            }
        } else if (!awaitsDirectories(claim, others) && (hasKeys(claim) || !others.getHasKeys())) {
            appoint(claim, peers.self());
        }
    }

    /** The node that appointed this one may have found no room here, and have left the keys on its disk. */
    private boolean awaitsPredecessor(KeyClaim claim) {
        String predecessor = claim.holder.getPredecessor();
        boolean waits = claim.isOwed
                && keys.isStranded(predecessor)
                && peers.clock().nowNs() - claim.seenNs < rules.get().keys().holderWaitNs();
        setAwaited(
                claim,
                Stream.ofNullable(claim.holder.getDirectoriesMap().get(predecessor))
                        .filter(any -> waits)
                        .toList());
        return waits;
    }

    private void setAwaited(KeyClaim claim, List<String> names) {
        boolean isNew = claim.awaited.isEmpty() && !names.isEmpty();
        claim.awaited = names;
        if (isNew) {
            effects.warn(problem(claim));
        }
    }

    /** Whether the current keys are only on disks, because the replicas that running nodes have are missing, outdated or incomplete. */
    private boolean areOnlyOnDisks(KeyClaim claim, KeyState others) {
        Set<String> directories = claim.holder.getDirectoriesMap().keySet();
        boolean areAway =
                directories.stream().noneMatch(process -> isRunning(process) || hasDirectoryOf(others, process));
        boolean areMissing = directories.size() > 1 && !hasKeys(claim);
        // A holder that no longer names its standby has gone on without it.
        boolean areOutdated = disk.isOn() && !directories.isEmpty() && keys.wereAdopted(claim.node);
        boolean areIncomplete = claim.node != null && keys.areIncomplete(claim.node);
        return !others.getHasKeys() && (areIncomplete || (areAway && (areMissing || areOutdated)));
    }

    /** The keys are also on disks if no running node has seen the holder end. */
    private boolean awaitsDirectories(KeyClaim claim, KeyState others) {
        Set<String> directories = claim.holder.getDirectoriesMap().keySet();
        boolean waits = (areOnlyOnDisks(claim, others) || !others.getKnewHolder())
                && peers.clock().nowNs() - claim.seenNs < rules.get().keys().holderWaitNs();
        // Among several used directories, names may have been swapped.
        boolean replacesNamesake = disk.isOn() && (processes.isEmpty() || directories.size() == 1);
        // Without that of the holder, the directory of a standby may be awaited although it is here.
        boolean hasThatOfHolder = claim.node != null && hasDirectoryOf(others, claim.node.value());
        setAwaited(
                claim,
                claim.holder.getDirectoriesMap().entrySet().stream()
                        .filter(node -> waits
                                && !(replacesNamesake && node.getValue().equals(peers.name(peers.self())))
                                && !isRunning(node.getKey())
                                && !(hasThatOfHolder
                                        && keys.successor(new NodeId(node.getKey()))
                                                .isPresent())
                                && !others.getProcessesList().contains(node.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
        return !claim.awaited.isEmpty();
    }

    /** Whether one of the merged answers names a process for another reason than to dismiss it. */
    private static boolean hasDirectoryOf(KeyState answers, String process) {
        return Collections.frequency(answers.getProcessesList(), process)
                > Collections.frequency(answers.getDismissedList(), process);
    }

    /** Why a group takes no job with a key at present. */
    public String problem(KeyClaim claim) {
        String subject = "the deduplication ids and ordered jobs of the group '" + claim.group + "' ";
        if (!claim.awaited.isEmpty()) {
            return subject + "are in the data directory of " + String.join(" or ", absent(claim))
                    + "; start all nodes, or lower jobs.holder-wait-ms to go on without them";
        }
        return subject + "are out of reach"
                + (claim.node == null ? "" : " (their holder is " + peers.name(claim.node) + ")")
                + "; publish again later, and check that all nodes reach each other";
    }

    /** A standby that withholds its replicas is awaited too, but there is no use in naming it. */
    private List<String> absent(KeyClaim claim) {
        List<String> names = new ArrayList<>(claim.awaited);
        Stream.concat(Stream.of(peers.self()), electorate(claim).stream())
                .map(peers::name)
                .forEach(names::remove);
        return names.isEmpty() ? claim.awaited : names;
    }

    /** To be called about once a second. */
    public void tick() {
        for (KeyClaim claim : List.copyOf(claims.values())) {
            setOrderedRows(
                    claim, claim.isRestoring || store.keyQueues().groups().contains(claim.group));
            if (groups.named(claim.group).isEmpty() && !hasKeys(claim) && !claim.isWanted && claim.poll == 0) {
                unsettled.remove(claims.remove(claim.group));
                store.keyQueues().setHeld(claim.group, false);
                disk.delete(Table.KEY_HOLDERS, claim.group, 0, 0);
            } else if (isAnnouncementDue && isOwn(claim)) {
                announce(claim);
            }
            claim.isWanted = false;
        }
        isAnnouncementDue = false;
        attendAll();
    }

    public long bytes() {
        return (long) CLAIM_BYTES * claims.size();
    }
}
