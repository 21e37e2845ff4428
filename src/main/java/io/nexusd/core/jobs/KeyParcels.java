package io.nexusd.core.jobs;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Keys;
import io.nexusd.proto.notes.Wire.Note;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The ids and ordered jobs of a group on their way to its holder. Does no I/O. Not thread-safe. */
final class KeyParcels implements Transfer.Cargo<KeyParcels.Parcel> {
    private static final int PARCEL_BYTES = 256 * 1024;
    private static final long RETRY_NS = 250_000_000L;

    record Parcel(KeyHolder holder, List<Job> jobs, List<IdTable.Entry> ids) {}

    private final NotePeers peers;
    private final Backlog backlog;
    private final JobEffects effects;
    private final Grants grants;
    private final Transfer<Parcel> transfer;

    /** By group, the parcels that are on their way. */
    private final Map<String, Integer> open = new HashMap<>();

    /** The groups for which the nodes of the workers are being asked. */
    private final Set<String> inquiring = new HashSet<>();

    private long retryNs;
    private boolean isRetiring;

    KeyParcels(JobTask.Parts parts, Grants grants) {
        peers = parts.peers();
        backlog = parts.backlog();
        effects = parts.effects();
        this.grants = grants;
        transfer = new Transfer<>(peers, this);
        retryNs = peers.clock().nowNs();
    }

    Transfer<Parcel> transfer() {
        return transfer;
    }

    void retire() {
        isRetiring = true;
    }

    boolean isSending(String group) {
        return open.containsKey(group);
    }

    /** Sends all keys of a group, unless some are on their way. No job of them may be granted any more. */
    void send(KeyHolder holder) {
        String group = holder.getGroup();
        if (isSending(group)
                || retryNs - peers.clock().nowNs() > 0
                || !peers.isReachable(new NodeId(holder.getNode()))
                || grants.awaitsAnswers()) {
            return;
        }
        List<Job> jobs = backlog.keyQueues().jobs(group);
        if (!inquiring.remove(group) && jobs.stream().anyMatch(job -> job.state == State.LEASED)) {
            // The answers prove that every grant has arrived, so the holder will learn of all leases.
            inquiring.add(group);
            grants.inquireOfAll();
            return;
        }
        // The holder inquires after each parcel with running jobs, so these travel together.
        jobs.forEach(job -> backlog.setLeaving(job, true));
        sendJobs(holder, jobs.stream().filter(job -> job.state != State.HELD).toList());
        sendJobs(holder, jobs.stream().filter(job -> job.state == State.HELD).toList());
        List<IdTable.Entry> ids = List.copyOf(backlog.ids().table().of(group));
        for (int from = 0; from < ids.size(); from += OwnedIds.PAGE) {
            queue(new Parcel(holder, List.of(), ids.subList(from, Math.min(ids.size(), from + OwnedIds.PAGE))));
        }
    }

    private void sendJobs(KeyHolder holder, List<Job> jobs) {
        int from = 0;
        while (from < jobs.size()) {
            int to = from + 1;
            for (int room = PARCEL_BYTES - jobs.get(from).noteBytes();
                    to < jobs.size() && jobs.get(to).noteBytes() <= room;
                    to++) {
                room -= jobs.get(to).noteBytes();
            }
            queue(new Parcel(holder, jobs.subList(from, to), List.of()));
            from = to;
        }
    }

    private void queue(Parcel parcel) {
        open.merge(parcel.holder().getGroup(), 1, Integer::sum);
        transfer.send(new NodeId(parcel.holder().getNode()), parcel);
    }

    private static List<Job> remaining(Parcel parcel) {
        return parcel.jobs().stream().filter(job -> job.state != State.CLOSED).toList();
    }

    @Override
    public boolean suits(NodeId member) {
        return peers.has(member, Capability.JOB_STATUS);
    }

    @Override
    public boolean isLost(NodeId receiver, long silentNs) {
        return !peers.isReachable(receiver);
    }

    @Override
    public Iterator<Transfer.Piece> pieces(Parcel parcel, NodeId receiver, long id) {
        List<Job> jobs = remaining(parcel);
        KeyParcel.Builder content = KeyParcel.newBuilder()
                .setToDisk(isRetiring)
                .setIds(IdTable.encode(
                        parcel.holder().getGroup(),
                        parcel.ids(),
                        0,
                        peers.clock().nowNs()))
                // Outside of a drain, the holder may have taken the jobs over and done them.
                .setMayRun(!peers.isDraining(peers.self()) || jobs.stream().anyMatch(job -> job.state != State.HELD));
        Note note = Note.newBuilder()
                .setKeys(Keys.newBuilder()
                        .setNote(KeyNote.newBuilder()
                                .setHolder(parcel.holder())
                                .setSerial(id)
                                .setParcel(content)
                                .build())
                        .setJobs(JobCodec.encode(
                                jobs.stream().map(Job::copy).toList(),
                                peers.clock().nowNs())))
                .build();
        int bytes = jobs.stream().mapToInt(Job::noteBytes).sum() + parcel.ids().size() * IdTable.ENCODED_BYTES;
        return List.of(new Transfer.Piece(List.of(note), bytes)).iterator();
    }

    @Override
    public void onPlaced(Parcel parcel, NodeId receiver) {
        List<Job> jobs = remaining(parcel);
        effects.forwarded(receiver, (int)
                jobs.stream().filter(job -> job.state != State.LEASED).count());
        jobs.forEach(backlog::close);
        parcel.ids().forEach(backlog.ids()::remove);
        end(parcel);
    }

    @Override
    public void onReturned(Parcel parcel) {
        parcel.jobs().forEach(job -> backlog.setLeaving(job, false));
        retryNs = peers.clock().nowNs() + RETRY_NS;
        end(parcel);
    }

    private void end(Parcel parcel) {
        open.computeIfPresent(parcel.holder().getGroup(), (group, count) -> count == 1 ? null : count - 1);
    }
}
