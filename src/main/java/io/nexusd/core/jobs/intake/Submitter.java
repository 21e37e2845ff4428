package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.Copies;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.Settled;
import io.nexusd.proto.jobs.Submission;
import io.nexusd.proto.jobs.Submissions;
import io.nexusd.proto.jobs.Verdict;
import io.nexusd.proto.jobs.Verdicts;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The publisher's side of jobs that another node may own: those with a key go to the holder of their group, and keyless ones to a higher
 * rank. For each group and kind, one note at a time is on its way, and is repeated for the next owner if need be, so that no job is doubled
 * or overtakes another. Does no I/O. Not thread-safe.
 *
 * <p>The groups of one message may have different owners. So each owner is first asked for a {@linkplain Promises promise} of room, and no job
 * is submitted unless all have answered and none has refused.
 */
public final class Submitter {
    public static final String NO_SERVER =
            "this sidecar reaches no server, and a job needs one whatever jobs.min-copies is; publish again later, or check the servers and the network";

    /** It covers a failover, and ends before the default timeout of the clients. */
    static final long TIMEOUT_NS = 20_000_000_000L;

    private static final int NOTE_BYTES = 512 * 1024;
    /** The jobs of a key that was told to wait, in one note. */
    private static final int WAITING_JOBS = 32;

    /** The job of a publish in one group. */
    private static final class Item {
        private final PendingPublish publish;
        private final String group;
        private final int bytes;

        /** A step of the wall clock must not change a delay while the job waits here. */
        private final JobStatus status;

        private long untilNs;
        /** 0 unless an owner may have taken it. */
        private long sequence;

        /** The number under which an owner is asked for room; 0 if the message has no other group. */
        private long promise;

        private boolean isUnasked;

        /** Whether an owner may have taken it before the note that is on its way. */
        private boolean isRepeated;

        /** Whether an earlier attempt has ended in doubt, so that no later refusal shows that the job does not exist. */
        private boolean isInDoubt;
        /** The owner that may be holding room for the job; null for none. */
        private NodeId promiser;

        Item(PendingPublish publish, String group, JobStatus status, long untilNs) {
            this.status = status;
            this.publish = publish;
            this.group = group;
            this.untilNs = untilNs;
            bytes = publish.message.memoryBytes();
        }
    }

    /** The first refused publish of an order key. */
    private record Refused(long number, Acceptance.Refusal refusal) {}

    /** The name of a group, and the kind of jobs. */
    private record Lane(String name, boolean isKeyed) {}

    private final class Outbox {
        private final Lane lane;
        private final OwnerChoice owner;
        private final Deque<Item> items = new ArrayDeque<>();
        private final Set<String> waitingKeys = new HashSet<>();
        /** The items that wait for an answer. */
        private List<Item> sent = List.of();

        /** The items for which a promise is awaited. They stay in the queue. */
        private List<Item> asked = List.of();

        /** Whether the last note has asked for promises. The two kinds of notes take turns. */
        private boolean hasAsked;

        private NodeId receiver;
        private long serial;
        private final RetryPace pace = new RetryPace(peers.clock().nowNs());

        /** What a server has last said of the holder. */
        private String problem = "";

        Outbox(Lane lane) {
            this.lane = lane;
            owner = new OwnerChoice(peers, lane.name());
        }

        void putBack(List<Item> first) {
            for (int i = first.size() - 1; i >= 0; i--) {
                items.addFirst(first.get(i));
            }
        }

        void onDeclined() {
            pace.onDeclined(receiver, peers.clock().nowNs());
        }

        /** The answer to a note causes an advance by itself. */
        boolean needsPolls(long nowNs) {
            Item first = sent.isEmpty() ? items.element() : sent.getFirst();
            return first.untilNs - nowNs <= NoteExchange.TICK_NS
                    || (sent.isEmpty() && asked.isEmpty() && pace.needsPolls(nowNs));
        }

        void rewind() {
            asked = List.of();
            if (!sent.isEmpty()) {
                putBack(sent);
                sent = List.of();
                owner.onUnanswered(receiver);
            }
        }
    }

    private final JobParts parts;
    private final NotePeers peers;
    private final KeyHolders holders;
    private final JobPost post;
    private final Supplier<JobRules> rules;
    private final KeyFences fences;
    private final Digests digests = new Digests();
    private final Map<Lane, Outbox> outboxes = new LinkedHashMap<>();
    /** By their owner, the promises that are not needed any more. */
    private final Map<NodeId, Submissions.Builder> released = new LinkedHashMap<>();

    private long sequence;

    public Submitter(JobParts parts, KeyHolders holders, JobPost post, Supplier<JobRules> rules) {
        this.parts = parts;
        peers = parts.peers();
        this.holders = holders;
        this.post = post;
        this.rules = rules;
        fences = new KeyFences(peers.clock());
    }

    public KeyFences fences() {
        return fences;
    }

    /** Whether this node is a sidecar whose servers have all ended or are draining. */
    public boolean hasNoServer() {
        return peers.placement().needsServer() && !peers.placement().expectsOwner();
    }

    public void submit(PendingPublish publish) {
        for (String group : publish.groups) {
            String name = parts.groups().get(group).shared.group();
            Item item =
                    new Item(publish, group, statusNow(publish), peers.clock().nowNs() + TIMEOUT_NS);
            item.isUnasked = publish.isAsking();
            item.promise = item.isUnasked ? ++sequence : 0;
            publish.addGroup(name);
            outboxes.computeIfAbsent(new Lane(name, publish.options.isKeyed()), Outbox::new)
                    .items
                    .add(item);
            parts.store().charge(item.bytes);
        }
    }

    private JobStatus statusNow(PendingPublish publish) {
        return publish.options.status(publish.message, parts.disk()::wallMs, peers.clock()::nowNs);
    }

    /** Takes verdicts, the result of a search, or the outcome of a delivery. */
    public void onNote(NodeId from, KeyNote note) {
        if (note.hasSettled()) {
            Settled settled = note.getSettled();
            parts.effects().settled(settled.getReceipt(), new NodeId(settled.getNode()), settled.getDelivered());
            return;
        }
        if (note.getHolder().getEpoch() != 0) {
            holders.learn(note.getHolder());
        }
        for (boolean isKeyed : List.of(false, true)) {
            Outbox outbox = outboxes.get(new Lane(note.getHolder().getGroup(), isKeyed));
            if (outbox != null && note.hasFound()) {
                outbox.owner.onFound(from, note.getSerial(), note.getFound());
            } else if (outbox != null && outbox.serial == note.getSerial() && from.equals(outbox.receiver)) {
                outbox.problem = note.getVerdicts().getProblem();
                if (!outbox.sent.isEmpty()) {
                    onVerdicts(outbox, note.getVerdicts());
                } else if (!outbox.asked.isEmpty()) {
                    onPromises(outbox, note.getVerdicts());
                } else {
                    outbox.pace.onAnswered(from, peers.clock().nowNs());
                }
            }
        }
    }

    private void onPromises(Outbox outbox, Verdicts verdicts) {
        List<Item> asked = outbox.asked;
        outbox.asked = List.of();
        if (verdicts.getJobsCount() != asked.size()) {
            outbox.onDeclined();
            return;
        }
        outbox.pace.onProgress(peers.clock().nowNs());
        Map<List<String>, Refused> refusedKeys = new HashMap<>();
        for (int i = 0; i < asked.size(); i++) {
            Item item = asked.get(i);
            Verdict verdict = verdicts.getJobs(i);
            if (verdict.getKind() == Verdict.Kind.TAKEN) {
                onAsked(item);
                continue;
            }
            item.promiser = null;
            if (isTriedAgain(outbox, item, verdict)) {
                continue;
            }
            decide(item, verdict, Copies.NONE, refusedKeys);
        }
        refuseBehind(refusedKeys);
    }

    private static void onAsked(Item item) {
        item.isUnasked = false;
        item.publish.onAsked();
    }

    private void release(Item item) {
        if (item.promiser != null) {
            released.computeIfAbsent(
                            item.promiser, first -> Submissions.newBuilder().setKeyless(true))
                    .addReleased(item.promise);
            item.promiser = null;
        }
    }

    private void onVerdicts(Outbox outbox, Verdicts verdicts) {
        List<Item> sent = outbox.sent;
        outbox.sent = List.of();
        if (!verdicts.getBegun()) {
            outbox.owner.onAnswered();
        }
        if (verdicts.getJobsCount() != sent.size()) {
            // The owner has taken nothing. A repeated job would make the next owner ask all workers for it.
            sent.forEach(item -> item.sequence = item.isRepeated ? item.sequence : 0);
            outbox.putBack(sent);
            outbox.onDeclined();
            return;
        }
        outbox.pace.onProgress(peers.clock().nowNs());
        Copies copies = new Copies(verdicts.getCopies(), verdicts.getDisks());
        List<Item> again = new ArrayList<>();
        Map<List<String>, Refused> refusedKeys = new HashMap<>();
        outbox.waitingKeys.clear();
        for (int i = 0; i < sent.size(); i++) {
            if (verdicts.getJobs(i).getKind() != Verdict.Kind.LATER && outbox.receiver.equals(sent.get(i).promiser)) {
                sent.get(i).promiser = null;
            }
            if (isTriedAgain(outbox, sent.get(i), verdicts.getJobs(i))) {
                sent.get(i).isInDoubt |= sent.get(i).isRepeated
                        || (verdicts.getJobs(i).getKind() == Verdict.Kind.UNAVAILABLE
                                && !verdicts.getJobs(i).getNoEffect());
                sent.get(i).sequence = 0;
                again.add(sent.get(i));
            } else {
                end(sent.get(i), verdicts.getJobs(i), copies, refusedKeys);
            }
        }
        outbox.putBack(again);
        refuseBehind(refusedKeys);
        if (!outbox.waitingKeys.isEmpty()) {
            long nowNs = peers.clock().nowNs();
            // The holder answers, so the wait is backpressure and no failure.
            outbox.items.forEach(item -> item.untilNs = nowNs + TIMEOUT_NS);
            if (again.size() == sent.size()) {
                outbox.pace.pause(nowNs);
            }
        }
    }

    private static boolean isTriedAgain(Outbox outbox, Item item, Verdict verdict) {
        return switch (verdict.getKind()) {
            case LATER -> {
                outbox.waitingKeys.add(item.publish.options.orderKey());
                yield true;
            }
            case MISSED, NO_ROOM, UNAVAILABLE ->
                !outbox.lane.isKeyed() && !verdict.getStays() && outbox.owner.onRefused(outbox.receiver);
            default -> false;
        };
    }

    private void end(Item item, Verdict verdict, Copies copies, Map<List<String>, Refused> refusedKeys) {
        parts.store().charge(-item.bytes);
        release(item);
        if (verdict.getKind() != Verdict.Kind.TAKEN && item.publish.receipt.getAsLong() != 0) {
            parts.effects().settled(item.publish.receipt.getAsLong(), peers.self(), false);
        }
        decide(item, verdict, copies, refusedKeys);
    }

    private void decide(Item item, Verdict verdict, Copies copies, Map<List<String>, Refused> refusedKeys) {
        PendingPublish publish = item.publish;
        Optional<Acceptance.Refusal> refusal = publish.onVerdict(
                item.group,
                item.isInDoubt ? verdict.toBuilder().clearNoEffect().build() : verdict,
                copies,
                parts.effects());
        if (refusal.isPresent() && !publish.options.orderKey().isEmpty()) {
            fences.onRefused(publish.message, publish.number, publish.options, refusal.get());
            refusedKeys.putIfAbsent(
                    KeyFences.keyOf(publish.message, publish.options), new Refused(publish.number, refusal.get()));
        }
    }

    /** Refuses the queued jobs that would pass a refused one. */
    private void refuseBehind(Map<List<String>, Refused> refusedKeys) {
        if (!refusedKeys.isEmpty()) {
            outboxes.values().stream()
                    .flatMap(outbox -> outbox.items.stream())
                    .map(item -> item.publish)
                    .forEach(publish -> Optional.ofNullable(
                                    refusedKeys.get(KeyFences.keyOf(publish.message, publish.options)))
                            .filter(first -> first.number() < publish.number)
                            .map(first -> KeyFences.behind(first.refusal()))
                            .ifPresent(publish::cancel));
        }
    }

    /** A member is gone, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        outboxes.values().stream()
                .filter(outbox -> member.equals(outbox.receiver))
                .forEach(Outbox::rewind);
    }

    public boolean isEmpty() {
        return outboxes.isEmpty();
    }

    /** Whether something may be due before the next tick. A node that is not outranked elects holders itself, which needs further turns. */
    public boolean needsPolls() {
        long nowNs = peers.clock().nowNs();
        for (Outbox outbox : outboxes.values()) {
            if (!peers.placement().isOutranked() || outbox.needsPolls(nowNs)) {
                return true;
            }
        }
        return false;
    }

    public void advance() {
        if (!isEmpty()) {
            outboxes.values().forEach(this::advance);
            outboxes.values().removeIf(outbox -> outbox.items.isEmpty() && outbox.sent.isEmpty());
        }
        if (!released.isEmpty()) {
            released.forEach((owner, promises) -> post.send(
                    owner,
                    Note.newBuilder()
                            .setKeys(Wire.Keys.newBuilder()
                                    .setNote(KeyNote.newBuilder().setSubmissions(promises))),
                    List.of()));
            released.clear();
        }
    }

    private void advance(Outbox outbox) {
        long nowNs = peers.clock().nowNs();
        // This node answers in any case.
        List<Item> open = outbox.sent.isEmpty() ? outbox.asked : outbox.sent;
        if (!open.isEmpty() && (outbox.receiver.equals(peers.self()) || open.get(0).untilNs - nowNs > 0)) {
            return;
        }
        outbox.rewind();
        expire(outbox, nowNs);
        if (outbox.items.isEmpty() || outbox.pace.isPaused(nowNs)) {
            return;
        }
        String name = outbox.lane.name();
        if (outbox.items.element().sequence == 0) {
            outbox.owner.onAnswered();
        }
        Optional<NodeId> receiver = outbox.lane.isKeyed()
                ? holders.find(holders.claim(name))
                : outbox.owner.choose(outbox.items.element().sequence, () -> ++sequence);
        if (receiver.isPresent()) {
            outbox.pace.onFound(nowNs);
            sendNext(outbox, receiver.get());
        } else if (outbox.lane.isKeyed() && peers.placement().isOutranked()) {
            seekHolder(outbox, nowNs);
        }
    }

    /** The servers choose the holder. */
    private void seekHolder(Outbox outbox, long nowNs) {
        peers.placement().owners(outbox.lane.name()).stream()
                .findFirst()
                .filter(server -> outbox.pace.isDue(server, nowNs))
                .ifPresent(server -> {
                    send(outbox, server, List.of(), false);
                    outbox.pace.onAsked(server, nowNs);
                });
    }

    /** Asks the chosen owner for promises, or submits jobs. A job without a key goes to the owner that has promised room for it. */
    private void sendNext(Outbox outbox, NodeId chosen) {
        List<Item> unasked = outbox.items.element().sequence == 0 ? unasked(outbox) : List.of();
        List<NodeId> owners = outbox.lane.isKeyed() || outbox.items.element().sequence != 0
                ? List.of()
                : peers.placement().owners(outbox.lane.name());
        NodeId promiser = outbox.items.element().promiser;
        NodeId receiver = promiser != null && owners.contains(promiser) ? promiser : chosen;
        if (!outbox.pace.isDue(
                unasked.isEmpty() ? receiver : chosen, peers.clock().nowNs())) {
            return;
        }
        List<Item> next = unasked.isEmpty() || outbox.hasAsked
                ? next(
                        outbox,
                        item -> item.promiser != null
                                && !item.promiser.equals(receiver)
                                && owners.contains(item.promiser))
                : List.of();
        if (!next.isEmpty()) {
            send(outbox, receiver, next, false);
        } else if (!unasked.isEmpty()) {
            send(outbox, chosen, unasked, true);
        }
    }

    /** The items that need a promise before they can be in the next note. No more room is promised than one note takes. */
    private static List<Item> unasked(Outbox outbox) {
        List<Item> unasked = new ArrayList<>(0);
        Map<String, Integer> ofWaitingKeys = new HashMap<>();
        int room = NOTE_BYTES;
        for (Item item : outbox.items) {
            if (isSkipped(outbox, item, ofWaitingKeys)) {
                continue;
            }
            if (item.bytes > room && room < NOTE_BYTES) {
                break;
            }
            room -= item.bytes;
            if (item.isUnasked) {
                unasked.add(item);
            }
        }
        return unasked;
    }

    private static boolean isSkipped(Outbox outbox, Item item, Map<String, Integer> ofWaitingKeys) {
        String key = item.publish.options.orderKey();
        return item.publish.isAnswered()
                || (outbox.waitingKeys.contains(key) && ofWaitingKeys.merge(key, 1, Integer::sum) > WAITING_JOBS);
    }

    /** A job that waits for the promise of another group ends with the job of that group, whose outbox knows the reason. */
    private static boolean isOverdue(Item item, long nowNs) {
        return item.untilNs - nowNs <= 0 && (item.isUnasked || !item.publish.isAsking());
    }

    private void expire(Outbox outbox, long nowNs) {
        boolean isAlone = hasNoServer();
        Map<List<String>, Refused> refusedKeys = new HashMap<>();
        while (!outbox.items.isEmpty()
                && (isAlone
                        || outbox.items.element().publish.isAnswered()
                        || isOverdue(outbox.items.element(), nowNs))) {
            Item item = outbox.items.remove();
            String reason = isAlone || !outbox.lane.isKeyed()
                    ? (item.sequence == 0 ? NO_SERVER : Submitted.IN_DOUBT.getText())
                    : outbox.problem.isEmpty() ? holders.problem(holders.claim(outbox.lane.name())) : outbox.problem;
            end(item, Submitted.unavailable(reason, item.sequence == 0), Copies.NONE, refusedKeys);
        }
        refuseBehind(refusedKeys);
    }

    /** Removes the items of the next note. Keys that have to wait leave room for the others. */
    private static List<Item> next(Outbox outbox, Predicate<Item> goesElsewhere) {
        List<Item> next = new ArrayList<>();
        List<Item> skipped = new ArrayList<>();
        Map<String, Integer> ofWaitingKeys = new HashMap<>();
        for (int room = NOTE_BYTES; !outbox.items.isEmpty(); outbox.items.remove()) {
            Item item = outbox.items.element();
            if (isSkipped(outbox, item, ofWaitingKeys)) {
                skipped.add(item);
            } else if (!item.publish.isTurnOf(outbox.lane.name())
                    || goesElsewhere.test(item)
                    || (item.bytes > room && !next.isEmpty())) {
                break;
            } else {
                room -= item.bytes;
                next.add(item);
            }
        }
        outbox.putBack(skipped);
        return next;
    }

    private void send(Outbox outbox, NodeId receiver, List<Item> items, boolean asks) {
        Lane lane = outbox.lane;
        Submissions.Builder submissions = Submissions.newBuilder()
                .setKeyless(!lane.isKeyed())
                .setAsks(asks)
                .setMinCopies(rules.get().minCopies());
        List<JobCopy> jobs = new ArrayList<>(items.size());

        for (Item item : items) {
            if (asks && !receiver.equals(item.promiser)) {
                release(item);
                item.promiser = receiver;
            }
            submissions.addJobs(submission(item, asks));
            jobs.add(new JobCopy(
                    item.group,
                    Packed.of(item.publish.messageFor(item.group)),
                    item.publish.options.isTimeOfDay(item.publish.message) ? statusNow(item.publish) : item.status));
        }
        outbox.sent = asks ? List.of() : items;
        outbox.asked = asks ? items : List.of();
        outbox.hasAsked = asks;
        outbox.receiver = receiver;
        outbox.serial = ++sequence;
        KeyHolder holder = lane.isKeyed()
                ? holders.claim(lane.name()).holder()
                : KeyHolder.newBuilder().setGroup(lane.name()).build();
        KeyNote.Builder note =
                KeyNote.newBuilder().setHolder(holder).setSerial(outbox.serial).setSubmissions(submissions);
        post.send(receiver, Note.newBuilder().setKeys(Wire.Keys.newBuilder().setNote(note)), jobs);
    }

    private Submission.Builder submission(Item item, boolean asks) {
        PendingPublish publish = item.publish;
        Sender sender = publish.message.sender();
        item.isRepeated = item.sequence != 0;
        Submission.Builder submission = Submission.newBuilder()
                .setRepeated(item.isRepeated)
                .setPromise(item.promise)
                .setReceipt(publish.receipt.getAsLong())
                .setRequired(publish.options.needsGroup())
                .setShared(publish.hasOtherReceivers || publish.groups.size() > 1);
        item.sequence = item.sequence == 0 && !asks ? ++sequence : item.sequence;
        submission.setSequence(item.sequence);
        if (!publish.options.dedupId().isEmpty()) {
            UUID digest =
                    digests.ofId(item.group, publish.message.topic(), sender.principal(), publish.options.dedupId());
            submission.setIdHigh(digest.getMostSignificantBits()).setIdLow(digest.getLeastSignificantBits());
        }
        // The id of a job that moves to another group needs its principal.
        return sender.jobs().isLimited() || !publish.options.dedupId().isEmpty()
                ? submission
                        .setPrincipal(sender.principal())
                        .setAllowedBytes(sender.jobs().bytes())
                : submission;
    }
}
