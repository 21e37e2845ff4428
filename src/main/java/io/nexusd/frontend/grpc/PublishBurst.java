package io.nexusd.frontend.grpc;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Published;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.core.publish.Publisher;
import io.nexusd.frontend.PublishRules;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.telemetry.Spans;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests of one read of a publishing call, with their results. */
final class PublishBurst implements Publisher.Accepted {
    /** The result of one request. Its numbers are complete once the burst is settled. */
    static final class Result {
        private static final byte[] NONE = new byte[0];

        /** ASCII; empty for a refused request. */
        private String messageId;
        /** The reason of a refusal; empty for an accepted request. */
        private byte[] error;

        /** The gRPC status of a refusal. */
        private int errorCode;

        private int receivers;
        private int dropped;
        private int blocked;
        private int waiting;
        private int copies;
        private int disks;
        private int duplicate;
        /** The encoded fields with the receipts and the missed groups, which most responses lack. */
        private byte[] receipts = NONE;

        private Result(String messageId, byte[] error) {
            this.messageId = messageId;
            this.error = error;
        }

        void receivers(int count) {
            receivers = count;
        }

        /** Counts receivers whose queue was full, and those without a stream. */
        void add(OverflowCount overflow) {
            waiting += overflow.waiting();
            dropped += overflow.dropped();
            blocked += overflow.blocked();
        }

        void receipts(List<NodeReceipt> newReceipts) {
            append(PublishResponse.newBuilder().addAllReceipts(newReceipts));
        }

        private void repeat(Routing.Repeat repeat) {
            if (errorCode == 0) {
                messageId = repeat.messageId();
                duplicate = repeat.isDuplicate() ? 1 : 0;
            }
        }

        private void append(PublishResponse.Builder fields) {
            receipts = ByteString.copyFrom(receipts)
                    .concat(fields.build().toByteString())
                    .toByteArray();
        }

        private int size() {
            int idBytes = messageId.isEmpty() ? 0 : 2 + ProtoFieldWriter.delimitedBytes(messageId.length());
            int errorBytes = error.length == 0 ? 0 : ProtoFieldWriter.delimitedBytes(error.length);
            return idBytes
                    + errorBytes
                    + numberBytes(reached())
                    + numberBytes(dropped)
                    + numberBytes(blocked)
                    + numberBytes(waiting)
                    + numberBytes(errorCode)
                    + numberBytes(copies)
                    + numberBytes(disks)
                    + numberBytes(duplicate)
                    + receipts.length;
        }

        private int writeTo(byte[] target, int offset) {
            int at = offset;
            if (!messageId.isEmpty()) {
                at = ProtoFieldWriter.number(target, at, PublishResponse.SUCCESS_FIELD_NUMBER, 1);
                at = ProtoFieldWriter.ascii(target, at, PublishResponse.MESSAGE_ID_FIELD_NUMBER, messageId);
            }
            at = number(target, at, PublishResponse.SUBSCRIBER_COUNT_FIELD_NUMBER, reached());
            if (error.length > 0) {
                at = ProtoFieldWriter.bytes(target, at, PublishResponse.ERROR_MESSAGE_FIELD_NUMBER, error);
            }
            at = number(target, at, PublishResponse.SUBSCRIBERS_DROPPED_FIELD_NUMBER, dropped);
            at = number(target, at, PublishResponse.SUBSCRIBERS_BLOCKED_FIELD_NUMBER, blocked);
            if (receipts.length > 0) {
                System.arraycopy(receipts, 0, target, at, receipts.length);
                at += receipts.length;
            }
            at = number(target, at, PublishResponse.SUBSCRIBERS_WAITING_FIELD_NUMBER, waiting);
            at = number(target, at, PublishResponse.ERROR_CODE_FIELD_NUMBER, errorCode);
            at = number(target, at, PublishResponse.COPIES_FIELD_NUMBER, copies);
            at = number(target, at, PublishResponse.DISKS_FIELD_NUMBER, disks);
            return number(target, at, PublishResponse.DUPLICATE_FIELD_NUMBER, duplicate);
        }

        /** The number of receivers that get the message at once. */
        private int reached() {
            return receivers - waiting;
        }

        private static int numberBytes(int value) {
            return value == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(value);
        }

        private static int number(byte[] target, int offset, int field, int value) {
            return value == 0 ? offset : ProtoFieldWriter.number(target, offset, field, value);
        }
    }

    private final boolean batches;
    private final ArrayList<Result> results = new ArrayList<>();
    /** For each frame, the number of requests up to its end. */
    private final List<Integer> frameEnds = new ArrayList<>();
    /** The messages of the accepted requests. */
    private final ArrayList<Envelope> envelopes = new ArrayList<>();
    /** The results of the accepted requests. */
    private final ArrayList<Result> accepted = new ArrayList<>();

    /** For accepted messages whose publisher waits for receipts, the longest wait in milliseconds. Null while there are none. */
    private Map<Integer, Integer> waitMsByIndex;

    private final List<Spans.Span> spans = new ArrayList<>(0);
    private final long nowMs = System.currentTimeMillis();
    private final long nowNs = System.nanoTime();
    private long bytes;
    private int headers;
    private boolean settled;
    private Optional<GrpcStatusException> routerRefusal = Optional.empty();

    /** Creates a burst of single requests or of batches; the responses have the same form. */
    PublishBurst(boolean batches) {
        this.batches = batches;
    }

    /** The time of the read, in milliseconds since the epoch. */
    long nowMs() {
        return nowMs;
    }

    /** The time of the read on the monotonic clock. */
    long nowNs() {
        return nowNs;
    }

    /** Makes room for further requests. */
    void expect(int requests) {
        results.ensureCapacity(results.size() + requests);
        envelopes.ensureCapacity(envelopes.size() + requests);
        accepted.ensureCapacity(accepted.size() + requests);
    }

    /** Counts the headers of a request; returns false if they would exceed the limit for all requests together. */
    boolean admits(int headersOfRequest) {
        boolean fits = headers + headersOfRequest <= PublishRules.MAX_HEADERS;
        headers += fits ? headersOfRequest : 0;
        return fits;
    }

    /** Adds an accepted request. The span may be null. */
    @Override
    public void accept(Envelope envelope, Spans.Span span) {
        Result result = new Result(envelope.messageId(), Result.NONE);
        results.add(result);
        envelopes.add(envelope);
        accepted.add(result);
        if (span != null) {
            spans.add(span);
        }
    }

    /** Makes the last accepted request wait for receipts, for this long at most. */
    void awaitReceipts(int timeoutMs) {
        waitMsByIndex = waitMsByIndex == null ? new HashMap<>() : waitMsByIndex;
        waitMsByIndex.put(envelopes.size() - 1, timeoutMs);
    }

    /** Whether any accepted request waits for receipts. */
    boolean awaitsReceipts() {
        return waitMsByIndex != null;
    }

    /** The longest wait for the receipts of an accepted message in milliseconds, 0 if it does not wait. */
    int waitMs(int index) {
        return waitMsByIndex.getOrDefault(index, 0);
    }

    /** Adds a refused request. */
    void refuse(GrpcStatusException refusal) {
        Result result = new Result("", refusal.getMessage().getBytes(StandardCharsets.UTF_8));
        result.errorCode = refusal.status().code;
        results.add(result);
    }

    /** Ends a frame whose requests have been added. */
    void endFrame(int frameBytes) {
        frameEnds.add(results.size());
        bytes += frameBytes;
    }

    /** The messages of the accepted requests; empty once the results are complete. */
    List<Envelope> envelopes() {
        return envelopes;
    }

    /** The result of the accepted message with this index. */
    Result result(int index) {
        return accepted.get(index);
    }

    /** The accepted messages from the given index on are routed, as many as the outcome has. */
    void onPublished(int first, Published published) {
        for (Routing.Refused refused : published.refused()) {
            Result result = result(first + refused.index());
            result.messageId = "";
            result.error = refused.reason().getBytes(StandardCharsets.UTF_8);
            GrpcStatusException status = PublishRules.status(refused);
            result.errorCode = status.status().code;
            routerRefusal = routerRefusal.or(() -> Optional.of(status));
        }
        for (Routing.Repeat repeat : published.repeats()) {
            result(first + repeat.index()).repeat(repeat);
        }
        for (Routing.Missed missed : published.missed()) {
            result(first + missed.index()).append(PublishResponse.newBuilder().addMissedGroups(missed.declaration()));
        }
        for (int job : published.jobs()) {
            result(first + job).copies = published.copies().nodes();
            result(first + job).disks = published.copies().disks();
        }
        for (OverflowCount overflow : published.overflows()) {
            result(first + overflow.index()).add(overflow);
        }
        for (int i = 0; i < published.receivers().size(); i++) {
            result(first + i).receivers(published.receivers().get(i));
        }
    }

    /** The reason for which the router has refused an accepted message, if it has. */
    Optional<GrpcStatusException> routerRefusal() {
        return routerRefusal;
    }

    /** The number of requests. */
    int size() {
        return results.size();
    }

    /** The size of the requests in bytes. */
    long bytes() {
        return bytes;
    }

    /** Marks the results as complete. */
    void settle() {
        settled = true;
        // The responses may have to wait for those of earlier requests.
        envelopes.clear();
        accepted.clear();
    }

    boolean isSettled() {
        return settled;
    }

    void endSpans() {
        spans.forEach(Spans.Span::end);
    }

    /** Encodes the responses, one frame for each frame of requests. */
    Buffer frames() {
        int[] sizes = new int[results.size()];
        int size = frameEnds.size() * GrpcFrames.PREFIX_BYTES;
        for (int i = 0; i < sizes.length; i++) {
            sizes[i] = results.get(i).size();
            size += batches ? ProtoFieldWriter.delimitedBytes(sizes[i]) : sizes[i];
        }
        byte[] frames = new byte[size];
        int at = 0;
        int first = 0;
        for (int end : frameEnds) {
            int prefixAt = at;
            at += GrpcFrames.PREFIX_BYTES;
            for (int i = first; i < end; i++) {
                if (batches) {
                    at = ProtoFieldWriter.delimiter(frames, at, PublishBatchResponse.RESPONSES_FIELD_NUMBER, sizes[i]);
                }
                at = results.get(i).writeTo(frames, at);
            }
            GrpcFrames.writePrefix(frames, prefixAt, at - prefixAt - GrpcFrames.PREFIX_BYTES);
            first = end;
        }
        return GrpcFrames.wrap(frames);
    }
}
