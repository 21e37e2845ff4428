package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Settles with the other volumes of release 0.5 which of two copies of a stored job goes on. Each volume migrates its own jobs, without those
 * that others have taken, and the others then delete their replicas. Does no I/O. Not thread-safe.
 */
final class Volumes {
    private static final long RESTART_NS = TimeUnit.MINUTES.toNanos(1);

    /** A member greets over its own link, which it may have to dial several times. */
    private static final long GREETING_NS = 6 * NotePeers.PATIENCE_NS;

    final HintExchange hints;

    private final NotePeers peers;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Supplier<JobRules> rules;
    private final Map<String, Volume> byId = new LinkedHashMap<>();

    /** The last greeting that each member has got. */
    private final Map<NodeId, VolumeHello> greeted = new LinkedHashMap<>();

    private StoredVolume own = StoredVolume.getDefaultInstance();
    private String ownId = "";

    /** Whether the jobs of this directory are migrated, and have their second copies as segments. */
    private boolean isReplicated;

    /** Whether this directory has rows of format 1, and is not the volume that the others know. */
    private boolean isRestored;

    private boolean hasWarned;
    private long startedNs;

    Volumes(JobParts parts, Supplier<JobRules> rules) {
        peers = parts.peers();
        disk = parts.disk();
        effects = parts.effects();
        this.rules = rules;
        hints = new HintExchange(peers, disk);
    }

    /** Takes a row of {@link Table#VOLUMES}, and after these a row of {@link Table#HINTS}. */
    void restore(Row row) {
        if (row.table() == Table.HINTS) {
            Optional.ofNullable(byId.get(row.key()))
                    .ifPresent(volume -> HintExchange.count(volume, row.number(), RowStates.parse(row, Hint.parser())));
        } else if (row.key().isEmpty()) {
            own = RowStates.parse(row, StoredVolume.parser());
        } else {
            Volume volume = new Volume(row.key(), RowStates.parse(row, StoredVolume.parser()), 0);
            volume.hasReplicasHere = true;
            byId.put(row.key(), volume);
        }
    }

    /** To be called after the last row, with the id to use if the directory had none, and the number of its processes of format 1. */
    void onRestored(String directory, long generation) {
        // A backup, or a directory that release 0.4 has used since, is not the volume that the others know.
        boolean continues = own.hasLast() && (generation == 0 || own.getGeneration() == generation);
        ownId = continues ? own.getLast().getVolume() : directory;
        isRestored = !continues && generation > 0;
        if (own.hasLast() && !continues) {
            own = StoredVolume.getDefaultInstance();
            disk.delete(Table.VOLUMES, "", 0, 0);
        }
    }

    void onStarted() {
        startedNs = peers.clock().nowNs();
        byId.values().forEach(volume -> volume.awaySinceNs = startedNs);
    }

    /** How many workers the last process of release 0.5 may have left with unrecorded leases. */
    int workers() {
        return own.getWorkers();
    }

    /** Whether the directory has rows about other volumes. */
    boolean hasRows() {
        return byId.values().stream().anyMatch(volume -> volume.row.hasLast());
    }

    Collection<Volume> all() {
        return byId.values();
    }

    private Optional<Volume> of(NodeId member) {
        return byId.values().stream()
                .filter(volume -> member.equals(volume.node))
                .findAny();
    }

    private boolean stores(NodeId member) {
        return disk.isOn()
                && peers.placement().hasDisk(member)
                && !peers.placement().isSidecar(member)
                && !peers.placement().isSidecar(peers.self());
    }

    /** A member is new, or notes to or from it may have been lost. */
    void onReset(NodeId member) {
        if (!ownId.isEmpty() && stores(member) && (hasRows() || greeted.containsKey(member))) {
            greeted.put(member, VolumeHello.getDefaultInstance());
            of(member).ifPresent(volume -> volume.isSendingHints = false);
            greet(member);
        }
    }

    private void greet(NodeId member) {
        Optional<Volume> volume = of(member);
        VolumeHello hello = VolumeHello.newBuilder()
                .setVolume(ownId)
                .setKnowsYou(volume.isPresent())
                .setTakenThrough(volume.filter(known -> known.lastTakenHint > known.confirmedHint)
                        .map(known -> known.lastTakenHint)
                        .orElse(0L))
                .setReplicated(isReplicated)
                .setRetiring(peers.isRetiring())
                .setRestored(isRestored)
                .setFailing(disk.isFailing())
                .build();
        if (!hello.equals(greeted.put(member, hello))) {
            peers.send(
                    member, Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHello(hello)));
        }
    }

    void onNote(NodeId from, VolumeNote note) {
        if (note.hasHello()
                && !ownId.isEmpty()
                && stores(from)
                && !note.getHello().getVolume().equals(ownId)) {
            onHello(from, note.getHello());
        } else if (note.hasHints()) {
            of(from).ifPresent(volume -> hints.onHints(volume, note.getHints()));
        } else if (note.hasApplied()) {
            of(from).ifPresent(volume -> {
                hints.onApplied(volume, note.getApplied());
                hints.send(volume, isReplicated);
            });
        }
    }

    private void onHello(NodeId from, VolumeHello hello) {
        if (!byId.containsKey(hello.getVolume())) {
            byId.values().stream()
                    .filter(former ->
                            former.node == null && former.row.getName().equals(peers.name(from)))
                    .forEach(former -> {
                        former.isReplaced = true;
                        // Replicas in a directory that has gone on may be newer than a backup, but those in another
                        // backup are not.
                        former.isSuperseded = isRestored && hello.getRestored();
                    });
        }
        Volume volume =
                byId.computeIfAbsent(hello.getVolume(), id -> new Volume(id, StoredVolume.getDefaultInstance(), 0));
        // A greeting is dropped if its sender is no member yet.
        if (!from.equals(volume.node) || !hello.getKnowsYou()) {
            greeted.put(from, VolumeHello.getDefaultInstance());
            volume.isSendingHints = false;
        }
        volume.node = from;
        volume.hello = hello;
        volume.wasMet = true;
        volume.isReplaced = false;
        volume.isSuperseded = false;
        greet(from);
        hints.send(volume, isReplicated);
    }

    void onDown(NodeId member) {
        greeted.remove(member);
        of(member).ifPresent(volume -> {
            volume.node = null;
            volume.awaySinceNs = peers.clock().nowNs();
        });
    }

    /** Whether the other volumes have said which jobs of this directory they have taken, or were waited for long enough. */
    boolean isSettled() {
        long waitedNs = peers.clock().nowNs() - startedNs;
        if (!own.hasLast() || byId.isEmpty()) {
            return true;
        }
        List<Volume> missing = missing();
        boolean isAhead = missing.size() > 1
                || missing.stream()
                        .anyMatch(
                                volume -> volume.row.getAhead() || own.getLast().getEndedAt() != 0);
        boolean waits = !missing.isEmpty()
                && waitedNs < Math.min(rules.get().keys().holderWaitNs(), isAhead ? Long.MAX_VALUE : RESTART_NS);
        if (waits && waitedNs >= NotePeers.PATIENCE_NS && !hasWarned) {
            hasWarned = true;
            effects.warn("stored jobs may wait for the data directory of " + String.join(" and ", missingNames())
                    + "; start all nodes, or lower jobs.holder-wait-ms to go on without it");
        }
        return !waits
                && !hints.isBusy()
                && byId.values().stream().allMatch(volume -> volume.node == null || volume.isMerged())
                && (waitedNs >= GREETING_NS
                        || greeted.keySet().stream()
                                .allMatch(member -> of(member).isPresent()));
    }

    private List<Volume> missing() {
        return byId.values().stream()
                .filter(volume -> volume.node == null && !volume.isMerged() && volume.mayBeAhead())
                .toList();
    }

    /** Whether a volume that may have the latest keys is still waited for. */
    boolean expectsKeys() {
        return !byId.isEmpty() && isWithinHolderWait() && !missing().isEmpty();
    }

    /** Whether the node of a claim of release 0.4 or 0.5 had a data directory, and is still waited for. */
    boolean expectsHolder(KeyHolder claim) {
        String name = claim.getDirectoriesMap().get(claim.getNode());
        return name != null
                && isWithinHolderWait()
                && !name.equals(peers.name(peers.self()))
                && peers.members().stream().map(peers::name).noneMatch(name::equals);
    }

    private boolean isWithinHolderWait() {
        return peers.clock().nowNs() - startedNs < rules.get().keys().holderWaitNs();
    }

    List<String> missingNames() {
        return missing().stream().map(volume -> volume.row.getName()).toList();
    }

    /** Whether the replicas of a volume are all that is left of its jobs. */
    boolean isLost(Volume volume) {
        boolean wasLost = !volume.wasMet
                && !volume.mayBeAhead()
                && peers.clock().sinceNs(volume.row.getLast().getEndedAt()) >= RESTART_NS;
        long awayNs = peers.clock().nowNs() - volume.awaySinceNs;
        return volume.node == null
                && !volume.isSuperseded
                && (volume.isReplaced
                        || awayNs
                                >= (wasLost
                                        ? NotePeers.PATIENCE_NS
                                        : Math.max(
                                                RESTART_NS, rules.get().keys().holderWaitNs())));
    }

    /** A run of this directory is about to be migrated, so that its replicas become obsolete. */
    void onMigrating(Run run) {
        byId.values().stream()
                .filter(volume -> volume.row.getHasReplicas() && run.table().isSpill())
                .forEach(volume -> hints.add(
                        volume, run.hint().setThroughRow(Long.MAX_VALUE).build()));
    }

    /** To be called about once a second. */
    void tick(boolean areJobsReplicated) {
        isReplicated |= areJobsReplicated;
        List.copyOf(greeted.keySet()).forEach(this::greet);
        for (Volume volume : List.copyOf(byId.values())) {
            if (volume.node != null) {
                hints.send(volume, isReplicated);
            }
            // A volume that has segments has sent all its hints before it states that, and a replaced one needs none.
            boolean hasAll = volume.lastHint <= volume.confirmedHint || volume.isReplaced;
            if (isReplicated && hasAll && !volume.hasReplicasHere && (volume.node == null || volume.row.hasLast())) {
                forget(volume);
            }
        }
    }

    private void forget(Volume volume) {
        byId.remove(volume.id);
        disk.delete(Table.VOLUMES, volume.id, 0, 0);
        disk.delete(Table.HINTS, volume.id, 0, Long.MAX_VALUE);
        if (volume.node != null) {
            Volume present = new Volume(volume.id, StoredVolume.getDefaultInstance(), 0);
            present.node = volume.node;
            present.hello = volume.hello;
            byId.put(present.id, present);
        }
    }

    boolean isIdle() {
        return byId.isEmpty() && greeted.isEmpty();
    }
}
