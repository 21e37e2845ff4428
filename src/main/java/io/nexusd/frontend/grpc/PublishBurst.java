package io.nexusd.frontend.grpc;

import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Published;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.Publisher;
import io.nexusd.frontend.PublishRules;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.telemetry.Spans;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests of one read of a publishing call, with their results. */
final class PublishBurst implements Publisher.Accepted {
    private final PublishResponses responses;
    /** The messages of the accepted requests. */
    private final ArrayList<Envelope> envelopes = new ArrayList<>();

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
        responses = new PublishResponses(batches);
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
        responses.expect(requests);
        envelopes.ensureCapacity(envelopes.size() + requests);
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
        responses.addAccepted(envelope.messageId());
        envelopes.add(envelope);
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
        responses.addRefused(refusal.status().code, refusal.getMessage());
    }

    /** Ends a frame whose requests have been added. */
    void endFrame(int frameBytes) {
        responses.endFrame();
        bytes += frameBytes;
    }

    /** The messages of the accepted requests; empty once the results are complete. */
    List<Envelope> envelopes() {
        return envelopes;
    }

    /** Adds receipts to the response for the accepted message with this index. */
    void onReceipts(int index, List<NodeReceipt> receipts) {
        responses.remarks(index).append(PublishResponse.newBuilder().addAllReceipts(receipts));
    }

    /** The accepted messages from the given index on are routed, as many as the outcome has. */
    void onPublished(int first, Published published) {
        for (Routing.Refused refused : published.refused()) {
            GrpcStatusException status = PublishRules.status(refused);
            responses.refuse(first + refused.index(), status.status().code, refused.reason());
            if (refused.cause() == Routing.Refused.Cause.UNAVAILABLE) {
                responses
                        .remarks(first + refused.index())
                        .append(PublishResponse.newBuilder().setUnconfirmed(true));
            }
            routerRefusal = routerRefusal.or(() -> Optional.of(status));
        }
        for (Routing.Repeat repeat : published.repeats()) {
            responses.repeat(first + repeat.index(), repeat.messageId(), repeat.isDuplicate());
        }
        for (Routing.Missed missed : published.missed()) {
            responses
                    .remarks(first + missed.index())
                    .append(PublishResponse.newBuilder().addMissedGroups(missed.declaration()));
        }
        for (int job : published.jobs()) {
            responses.remarks(first + job).setCopies(published.copies());
        }
        for (OverflowCount overflow : published.overflows()) {
            responses.remarks(first + overflow.index()).add(overflow);
        }
        responses.setReceivers(first, published.receivers());
    }

    /** The reason for which the router has refused an accepted message, if it has. */
    Optional<GrpcStatusException> routerRefusal() {
        return routerRefusal;
    }

    /** The number of requests. */
    int size() {
        return responses.size();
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
    }

    boolean isSettled() {
        return settled;
    }

    void endSpans() {
        spans.forEach(Spans.Span::end);
    }

    /** Encodes the responses, one frame for each frame of requests. */
    Buffer frames() {
        return responses.frames();
    }
}
