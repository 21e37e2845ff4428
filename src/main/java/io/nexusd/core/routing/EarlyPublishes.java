package io.nexusd.core.routing;

import io.nexusd.bus.Routing.Published;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.Joining;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Repetition;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Note;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server confirms before it has joined its mesh. Any such message may be for a group or a stored session that only an absent node knows,
 * so it stays in the data directory until the join. The groups then take their jobs from here. Stored sessions read the origin log, in which the
 * messages of earlier processes are therefore published again. Lives on the event loop of the router.
 */
final class EarlyPublishes implements Dispatch.Early, NoteExchange.Protocol {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyPublishes.class);

    /** The objects of a kept message, without its record and its topic. */
    private static final int MESSAGE_BYTES = 128;

    private static final int REPEATED_AT_ONCE = 256;

    /** A keyed job that another node is to own has its verdict within this time. */
    private static final long SUBMISSION_NS = 30_000_000_000L;

    private final NotePeers peers;
    private final Disk disk;
    private final JobService jobs;
    private final MemoryBudget budget;
    private final Account memory;
    private final LongSupplier logBytes;
    private final Function<List<Envelope>, Future<Published>> repeat;

    /** Those of each process are in the order of their numbers. */
    private List<Packed> kept = new ArrayList<>();

    private boolean hasWarned;

    /** Creates the store. It passes the messages of earlier processes to {@code repeat} after the join. */
    EarlyPublishes(
            NotePeers peers,
            Disk disk,
            JobService jobs,
            MemoryBudget budget,
            LongSupplier logBytes,
            Function<List<Envelope>, Future<Published>> repeat) {
        this.peers = peers;
        this.disk = disk;
        this.jobs = jobs;
        this.budget = budget;
        this.logBytes = logBytes;
        this.repeat = repeat;
        memory = budget.open(Holder.JOBS);
    }

    Future<Void> restore() {
        return disk.load(
                        Table.EARLY_PUBLISHES,
                        row -> row.message().ifPresent(message -> add(message.numbered(row.number()))))
                .onSuccess(v -> kept.sort(Comparator.comparingLong(Packed::number)));
    }

    private void add(Envelope message) {
        Packed packed = Packed.of(message);
        kept.add(packed);
        memory.set(memory.bytes() + bytesOf(packed));
    }

    private static long bytesOf(Packed message) {
        return MESSAGE_BYTES + 2L * message.topic().length() + message.records().size();
    }

    /** A server that finds its peers only by multicast has no sign of a mesh but the servers in its directory. */
    @Override
    public boolean isKeeping() {
        return disk.isOn()
                && peers.joining().mayLackGroups()
                && (peers.joining().isMissingItsMesh()
                        || jobs.node().replication().servers().isAnyAway());
    }

    /** The origin log has to reach as far, since the sessions read the messages of this process from there. */
    private long limitBytes() {
        return Math.min(logBytes.getAsLong(), Shares.waiting(budget.limit()));
    }

    private Optional<String> lackOfRoom(Envelope message, long limitBytes) {
        int bytes = message.memoryBytes();
        if (memory.bytes() + bytes > limitBytes) {
            return Optional.of("it keeps " + memory.bytes() + " bytes of such messages, and has room for " + limitBytes
                    + " (history.log-bytes, or an eighth of its memory)");
        }
        return bytes > budget.room(Holder.JOBS)
                ? Optional.of(budget.refusal("a further one"))
                : disk.refusal(Table.EARLY_PUBLISHES, "");
    }

    /** Only a configuration shows that the mesh still exists, and gives the operator a remedy. */
    @Override
    public Optional<String> refusal(Envelope message) {
        if (!peers.joining().isMissingItsMesh()) {
            return Optional.empty();
        }
        Optional<String> refusal = lackOfRoom(message, limitBytes())
                .map(lack ->
                        "this server has not joined its mesh, so a message without a known receiver may be a job, and "
                                + lack + "; start one of its peers, or remove them from peers.static and peers.dns");
        if (refusal.isPresent() && !hasWarned) {
            hasWarned = true;
            LOG.warn("publishes are refused: {}", refusal.get());
        }
        return refusal;
    }

    /** Plain traffic is never refused, so it gets only half of the room. */
    @Override
    public boolean keep(Envelope numbered, boolean hasReceivers) {
        if (lackOfRoom(numbered, hasReceivers ? limitBytes() / 2 : limitBytes()).isPresent()) {
            return false;
        }
        Envelope message = numbered.retain() ? numbered.unretained().numbered(numbered.number()) : numbered;
        add(message);
        disk.put(Table.EARLY_PUBLISHES, message.source(), message.number(), Bytes.EMPTY, message);
        return true;
    }

    /** The kept messages that match a filter. */
    List<Packed> matching(String filter) {
        return kept.stream()
                .filter(message -> Topic.matches(filter, message.topic()))
                .toList();
    }

    @Override
    public void tick() {
        passOnIfDue();
    }

    /** A drain can end before the next tick. */
    @Override
    public boolean advance() {
        if (!kept.isEmpty() && peers.isDraining(peers.self())) {
            passOnIfDue();
        }
        return false;
    }

    /** Passes the messages on once the members have had the time to state their groups and sessions, and to read the origin log. */
    private void passOnIfDue() {
        Joining joining = peers.joining();
        if (kept.isEmpty() || !joining.hasJoined()) {
            return;
        }
        long joinedNs = peers.clock().sinceNs(joining.joinedAt());
        boolean areJobsPending = jobs.awaitsGroups() || !jobs.node().submitter().isEmpty();
        // A draining node hands its log over, so the sessions can still read that.
        boolean mayBeReading = joinedNs < NotePeers.PATIENCE_NS && !peers.isDraining(peers.self());
        if (mayBeReading || (areJobsPending && joinedNs < SUBMISSION_NS)) {
            return;
        }
        List<Packed> all = kept;
        kept = new ArrayList<>();
        List<Packed> earlier = all.stream().filter(message -> !isOwn(message)).toList();
        disk.delete(Table.EARLY_PUBLISHES, peers.self().value(), 0, Long.MAX_VALUE);
        memory.set(earlier.stream().mapToLong(EarlyPublishes::bytesOf).sum());
        repeatFrom(earlier, 0);
    }

    private boolean isOwn(Packed message) {
        return message.source().equals(peers.self().value());
    }

    /** A message that a session may lack stays in the directory for the next process. */
    private void repeatFrom(List<Packed> earlier, int from) {
        if (from == earlier.size() || peers.isDraining(peers.self())) {
            memory.set(0);
            return;
        }
        List<Packed> part = earlier.subList(from, Math.min(earlier.size(), from + REPEATED_AT_ONCE));
        repeat.apply(part.stream()
                        .map(message -> Repetition.by(peers.self(), message.unpack()))
                        .toList())
                .onComplete(published -> {
                    if (published.succeeded() && published.result().refused().isEmpty()) {
                        part.forEach(message -> disk.delete(
                                Table.EARLY_PUBLISHES, message.source(), message.number(), message.number()));
                    } else {
                        LOG.warn(
                                "stored sessions have not confirmed messages from before the join, which are published again after the next start messages={}",
                                part.size());
                    }
                    disk.committed().onComplete(any -> repeatFrom(earlier, from + part.size()));
                });
    }

    @Override
    public void onNote(NodeId from, Note note) {}
}
