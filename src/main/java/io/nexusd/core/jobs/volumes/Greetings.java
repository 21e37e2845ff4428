package io.nexusd.core.jobs.volumes;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Takeovers;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Sighting;
import io.nexusd.proto.jobs.VolumeHello;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** What this node states about its volume to the members that store replicas. A greeting is sent again when it changes. Does no I/O. Not thread-safe. */
final class Greetings {
    private final NotePeers peers;
    private final JobStore store;
    private final JobDisk disk;
    private final VolumeTable volumes;
    private final FoundReplicas found;
    private final Backfill backfill;
    private final Replication replication;
    private final Takeovers takeovers;
    private final LongSupplier singleCopies;
    private final Map<NodeId, VolumeHello> byMember = new LinkedHashMap<>();

    /** The revision of the takeovers that the greetings cover. */
    private long greetedTakeovers;

    /** Whether the found and the adopted jobs are on a second disk; null until all of them are in the store. */
    private BooleanSupplier areTakenStored;

    private boolean mayStateReplicated;

    Greetings(
            JobParts parts,
            VolumeTable volumes,
            FoundReplicas found,
            Backfill backfill,
            Replication replication,
            Takeovers takeovers,
            LongSupplier singleCopies) {
        peers = parts.peers();
        store = parts.store();
        disk = parts.disk();
        this.volumes = volumes;
        this.found = found;
        this.backfill = backfill;
        this.replication = replication;
        this.takeovers = takeovers;
        this.singleCopies = singleCopies;
    }

    Set<NodeId> members() {
        return byMember.keySet();
    }

    /** Greets a member, even if it should have the same greeting already. The sightings stay those of the first. */
    void begin(NodeId member) {
        VolumeHello last = byMember.computeIfAbsent(
                member,
                first -> VolumeHello.newBuilder().addAllSightings(sightings()).build());
        byMember.put(member, last.toBuilder().clearVolume().build());
        update(member);
    }

    private List<Sighting> sightings() {
        return volumes.sightings().stream()
                .map(seen -> seen.toBuilder()
                        .addAllFound(found.all().stream()
                                .filter(head -> head.getVolume().equals(seen.getVolume()))
                                .map(head -> head.toBuilder().clearTakeovers().build())
                                .toList())
                        .build())
                .toList();
    }

    void end(NodeId member) {
        byMember.remove(member);
    }

    /** Withdraws the statement that all jobs have a second disk, before their former owner learns of a takeover. Returns whether an {@link #update} is due. */
    boolean noteTakeovers() {
        if (greetedTakeovers == takeovers.revision()) {
            return false;
        }
        greetedTakeovers = takeovers.revision();
        areTakenStored = null;
        byMember.replaceAll((member, hello) ->
                hello.toBuilder().clearReplicated().clearVolume().build());
        return true;
    }

    /** Makes that statement as soon as it holds, since the members keep outdated replicas until then. */
    void advance() {
        if (mayStateReplicated && isReplicated()) {
            mayStateReplicated = false;
            update();
        }
    }

    void update() {
        members().forEach(this::update);
    }

    private void update(NodeId member) {
        Optional<Volume> volume = volumes.of(member);
        VolumeHello hello = byMember.get(member).toBuilder()
                .clearSightings()
                .addAllSightings(byMember.get(member).getSightingsList().stream()
                        .map(this::withTakeover)
                        .toList())
                .setVolume(volumes.ownId())
                .setKnowsYou(volume.isPresent())
                .setTakenThrough(volume.filter(known -> known.lastTakenHint > known.confirmedHint)
                        .map(known -> known.lastTakenHint)
                        .orElse(0L))
                .setReplicated(isReplicated() || byMember.get(member).getReplicated())
                .setStranding(peers.isDraining(peers.self())
                        && (!isMemoryStored(replication::isStored)
                                || singleCopies.getAsLong() > 0
                                || found.withheldKeys(volumes).findAny().isPresent()))
                .setRetiring(peers.isRetiring())
                .setFailing(disk.isFailing())
                .setReliesOnYou(volume.filter(known -> known.row.getHasReplicas() && hasOtherDisk(member))
                        .isPresent())
                .build();
        mayStateReplicated |= !hello.getReplicated();
        if (!hello.equals(byMember.put(member, hello))) {
            peers.send(
                    member, Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHello(hello)));
        }
    }

    private boolean isMemoryStored(BooleanSupplier hasStandbyStored) {
        return !store.isRestoring()
                && (hasStandbyStored.getAsBoolean()
                        || (store.isEmpty() && store.ids().table().names().isEmpty()));
    }

    /** Jobs of which others have older replicas may have spilled since. */
    private boolean isReplicated() {
        if (areTakenStored == null && !store.isRestoring()) {
            areTakenStored = replication.watchStored();
        }
        return backfill.isComplete() && isMemoryStored(areTakenStored);
    }

    private Sighting withTakeover(Sighting seen) {
        return seen.toBuilder()
                .setAdoptedThrough(takeovers.through(List.of(new NodeId(seen.getProcess()))))
                .build();
    }

    boolean hasOtherDisk(NodeId besides) {
        return members().stream().anyMatch(member -> !member.equals(besides) && !peers.isDraining(member));
    }
}
