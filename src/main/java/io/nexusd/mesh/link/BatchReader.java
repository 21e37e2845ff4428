package io.nexusd.mesh.link;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.codec.ElementCount;
import io.nexusd.codec.EnvelopeDecoder;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.codec.TransitTime;
import io.nexusd.codec.Utf8StringCache;
import io.nexusd.model.Envelope;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.mesh.EnvelopeBatch;
import io.nexusd.proto.mesh.GroupTarget;
import io.nexusd.proto.mesh.LinkFrame;
import io.nexusd.telemetry.Meters;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decodes the batches of one link without the generated classes, in two steps: {@link #read} locates the messages in a frame,
 * {@link #messages} decodes them. Holds the last batch in between. Not thread-safe.
 */
final class BatchReader {
    private static final Parser<LinkFrame> KNOWN_FIELDS = DiscardUnknownFieldsParser.wrap(LinkFrame.parser());
    private static final int FIRST_CAPACITY = 64;
    /** Nodes send batches of 64 KiB, or one larger message. An empty envelope takes two bytes. */
    private static final int MAX_MESSAGES = 65_536;

    private final TransitTime transit;
    private final ProtoFieldReader fields = new ProtoFieldReader();
    private final ProtoFieldReader numbers = new ProtoFieldReader();
    private final Utf8StringCache texts = new Utf8StringCache();
    private byte[] bytes;
    private long firstSequence;
    private long sentAtMs;
    private long sentMonoUs;
    private int count;
    private boolean ackMayWait;
    /** The start and the end of each message in {@link #bytes}. */
    private int[] bounds = new int[2 * FIRST_CAPACITY];

    /** The remaining lifetime of each message when it was sent, in milliseconds, as far as the batch states it. */
    private long[] remainingMs = new long[FIRST_CAPACITY];

    private int remainingCount;

    /** The encoded numbers of the messages in the log of the sender. */
    private final ProtoFieldReader steps = new ProtoFieldReader();

    private boolean hasSteps;
    private long lastNumber;

    private final Map<Integer, GroupTarget> groupTargets = new HashMap<>();
    /** The positions of messages for which the sender expects receipts. */
    private final Set<Integer> receiptsFor = new HashSet<>();

    private final LongSupplier maxEventBytes;
    private final Consumer<Meters.Refused> onRefused;

    /**
     * Creates a reader.
     *
     * @param transit the transit times of the link
     * @param maxEventBytes the largest message, see {@link EventSize}
     * @param onRefused notified of each message that is left out
     */
    BatchReader(TransitTime transit, LongSupplier maxEventBytes, Consumer<Meters.Refused> onRefused) {
        this.transit = transit;
        this.maxEventBytes = maxEventBytes;
        this.onRefused = onRefused;
    }

    /** Reads a frame that contains only a batch with the known fields. Returns false for all others. */
    boolean read(MessageSlice frame) {
        fields.reset(frame.array(), frame.from(), frame.to());
        boolean batch = fields.next()
                && fields.is(LinkFrame.BATCH_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)
                && fields.end() == frame.to();
        return batch && readBatch(frame.array(), fields.start(), fields.end());
    }

    /** Reads a frame that contains a batch with unknown fields or in an unusual encoding. */
    void readIrregular(MessageSlice frame) {
        if (ElementCount.of(frame, LinkFrame.BATCH_FIELD_NUMBER, EnvelopeBatch.ENVELOPES_FIELD_NUMBER) > MAX_MESSAGES) {
            throw tooMany();
        }
        if (!read(MessageSlice.of(frame.parsedFromNode(KNOWN_FIELDS).toByteArray()))) {
            throw new IllegalStateException("a batch that was written here cannot be read");
        }
    }

    private boolean readBatch(byte[] array, int from, int to) {
        bytes = array;
        firstSequence = 0;
        sentAtMs = 0;
        sentMonoUs = 0;
        count = 0;
        remainingCount = 0;
        hasSteps = false;
        ackMayWait = false;
        lastNumber = 0;
        groupTargets.clear();
        receiptsFor.clear();
        fields.reset(array, from, to);
        while (fields.next()) {
            if (fields.is(EnvelopeBatch.ENVELOPES_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                if (count == MAX_MESSAGES) {
                    throw tooMany();
                }
                if (2 * count == bounds.length) {
                    bounds = Arrays.copyOf(bounds, 2 * bounds.length);
                }
                bounds[2 * count] = fields.start();
                bounds[2 * count + 1] = fields.end();
                count++;
            } else if (fields.is(EnvelopeBatch.FIRST_SEQUENCE_FIELD_NUMBER, ProtoFieldReader.VARINT)) {
                firstSequence = fields.value();
            } else if (fields.is(EnvelopeBatch.SENT_AT_MS_FIELD_NUMBER, ProtoFieldReader.VARINT)) {
                sentAtMs = fields.value();
            } else if (fields.is(EnvelopeBatch.SENT_MONO_US_FIELD_NUMBER, ProtoFieldReader.VARINT)) {
                sentMonoUs = fields.value();
            } else if (fields.is(EnvelopeBatch.ACK_MAY_WAIT_FIELD_NUMBER, ProtoFieldReader.VARINT)) {
                ackMayWait = fields.value() != 0;
            } else if (fields.is(EnvelopeBatch.REMAINING_MS_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                if (!readRemaining(array, fields.start(), fields.end())) {
                    return false;
                }
            } else if (fields.is(EnvelopeBatch.RECEIPTS_FOR_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                if (!readReceiptsFor(array, fields.start(), fields.end())) {
                    return false;
                }
            } else if (!hasSteps
                    && fields.is(EnvelopeBatch.NUMBER_STEPS_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                if (!steps.reset(array, fields.start(), fields.end()).skipAllNumbers()) {
                    return false;
                }
                hasSteps = true;
                steps.reset(array, fields.start(), fields.end());
            } else if (fields.is(EnvelopeBatch.GROUP_TARGETS_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                if (groupTargets.size() == MAX_MESSAGES) {
                    throw tooMany();
                }
                GroupTarget target =
                        new MessageSlice(array, fields.start(), fields.end()).parsedFromNode(GroupTarget.parser());
                groupTargets.put(target.getIndex(), target);
            } else {
                return false;
            }
        }
        return fields.isWellFormed();
    }

    private boolean readRemaining(byte[] array, int from, int to) {
        numbers.reset(array, from, to);
        while (numbers.nextNumber()) {
            if (remainingCount == MAX_MESSAGES) {
                throw tooMany();
            }
            if (remainingCount == remainingMs.length) {
                remainingMs = Arrays.copyOf(remainingMs, 2 * remainingMs.length);
            }
            remainingMs[remainingCount++] = numbers.value();
        }
        return numbers.isWellFormed();
    }

    private boolean readReceiptsFor(byte[] array, int from, int to) {
        numbers.reset(array, from, to);
        while (numbers.nextNumber()) {
            if (receiptsFor.size() == MAX_MESSAGES) {
                throw tooMany();
            }
            receiptsFor.add((int) numbers.value());
        }
        return numbers.isWellFormed();
    }

    /** The sequence number of the first message. */
    long firstSequence() {
        return firstSequence;
    }

    /** Whether the sender allows a delayed acknowledgement. */
    boolean ackMayWait() {
        return ackMayWait;
    }

    /** The number of messages. */
    int count() {
        return count;
    }

    private static GrpcStatusException tooMany() {
        return new GrpcStatusException(
                GrpcStatus.INVALID_ARGUMENT, "a batch has more than " + MAX_MESSAGES + " envelopes");
    }

    /**
     * Decodes the messages from the given index on and releases the batch. Messages on invalid topics and messages that are too
     * large for subscribers are left out and reported.
     */
    List<Incoming> messages(int first, long nowNs) {
        List<Incoming> messages = new ArrayList<>(count - first);
        long sentNs = nowNs - transit.ofFrame(sentOnPeersClockNs(sentMonoUs, sentAtMs), nowNs);
        long limit = maxEventBytes.getAsLong();
        EnvelopeDecoder envelopes = new EnvelopeDecoder(texts);
        String valid = null;
        for (int i = 0; i < count; i++) {
            long number = nextNumber();
            if (i < first) {
                continue;
            }
            if (!read(envelopes, bounds[2 * i], bounds[2 * i + 1])) {
                onRefused.accept(Meters.Refused.OVERSIZED);
                continue;
            }
            String topic = envelopes.topic();
            // The decoder returns the same instance for the same topic.
            if (topic == valid || Topic.problemWithTopic(topic).isEmpty()) {
                valid = topic;
                Envelope envelope = envelopes.envelope(publishedNs(envelopes, i, sentNs), number);
                boolean large = bounds[2 * i + 1] - bounds[2 * i] + EventSize.NUMBERS_BYTES > limit;
                if (large && EventSize.of(envelope) > limit) {
                    onRefused.accept(Meters.Refused.OVERSIZED);
                } else {
                    long receipt = !receiptsFor.isEmpty() && receiptsFor.contains(i) ? firstSequence + i : 0;
                    messages.add(incoming(envelope, groupTargets.isEmpty() ? null : groupTargets.get(i), receipt));
                }
            } else {
                onRefused.accept(Meters.Refused.INVALID_TOPIC);
            }
        }
        // Batches are large and there are many links, so nothing is retained.
        bytes = null;
        fields.release();
        numbers.release();
        steps.release();
        return messages;
    }

    private long nextNumber() {
        if (!hasSteps || !steps.nextNumber() || steps.value() == 0) {
            return 0;
        }
        lastNumber += steps.value();
        return Math.max(0, lastNumber);
    }

    /** Reads a message; false when it has too many headers. */
    private boolean read(EnvelopeDecoder envelopes, int from, int to) {
        try {
            envelopes.read(bytes, from, to);
            return true;
        } catch (GrpcStatusException e) {
            if (e.status() != GrpcStatus.RESOURCE_EXHAUSTED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Converts a time of the sender to nanoseconds, of its monotonic clock if stated, else of its wall clock.
     *
     * @param monoUs its monotonic clock, 0 where it is not stated
     * @param wallMs its wall clock
     */
    static long sentOnPeersClockNs(long monoUs, long wallMs) {
        return monoUs == 0 ? wallMs * 1_000_000 : monoUs * 1000;
    }

    /**
     * When the last decoded message was published, on the clock of this process. Its age when it was sent follows from the
     * remaining lifetime; if the batch does not state that, from two readings of the sender's wall clock.
     */
    private long publishedNs(EnvelopeDecoder envelopes, int index, long sentNs) {
        long ttlMs = envelopes.ttlMs();
        if (ttlMs > 0 && remainingCount == count && remainingMs[index] > 0) {
            return Envelope.published(ttlMs - remainingMs[index], sentNs);
        }
        boolean stated = sentAtMs > 0 && envelopes.timestampMs() > 0;
        return Envelope.published(stated ? sentAtMs - envelopes.timestampMs() : 0, sentNs);
    }

    private static Incoming incoming(Envelope envelope, GroupTarget target, long receipt) {
        if (target == null) {
            return new Incoming(envelope, true, List.of(), 0, 0, receipt);
        }
        List<String> sharedFilters = target.getSharedFiltersList().stream()
                .filter(filter -> SharedFilter.of(filter).isPresent())
                .toList();
        return new Incoming(
                envelope, !target.getOnly(), sharedFilters, target.getHops(), target.getDeliveries(), receipt);
    }
}
