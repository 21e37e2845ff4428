package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.support.NatsJetStreamConstants;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.RefusedException;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.bridge.mapping.RecordHeaders;
import io.nexusd.bridge.mapping.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Publishes records to JetStream. The server recognizes a record that it already has by its id. */
final class NatsSink implements Sink {
    /** Errors of the server that concern the record: it, or its headers, are larger than the stream allows. */
    private static final Set<Integer> REFUSALS = Set.of(10054, 10097);

    private static final byte[] NOTHING = {};
    /** The server ends a connection with a line of more than 4096 bytes, which also has the subject of the answer. */
    private static final int MAX_SUBJECT_BYTES = 4000;
    /** Subjects on which a record would be a command to the server. */
    private static final Pattern COMMANDS = Pattern.compile("\\$(SYS|JS\\.ACK|JS(\\.[^.]+)?\\.API)\\.(?!\\$KV\\.)");

    private final Connection connection;
    private final RecordIds ids;
    private final boolean endsAtRefusal;
    private final JetStreamWriter writer;
    private final StreamRoom room;
    private final Optional<BucketWriter> bucket;
    private boolean hasRefused;

    /**
     * Creates a sink. It owns the connection.
     *
     * @param endsAtRefusal whether a refused record is written again later, so that none may pass it
     * @param revisions those of the bucket, if the route reads what it writes to
     */
    NatsSink(Connection connection, RecordIds ids, boolean endsAtRefusal, Optional<BucketRevisions> revisions) {
        this.connection = connection;
        this.ids = ids;
        this.endsAtRefusal = endsAtRefusal;
        writer = new JetStreamWriter(connection, this::isFinal);
        room = new StreamRoom(connection, writer);
        bucket = revisions.map(known -> new BucketWriter(known, this::isFinal));
    }

    private boolean isFinal(Throwable failure) {
        return !BucketWriter.isConflict(failure) && (endsAtRefusal || !isRefusal(failure));
    }

    @Override
    public CompletionStage<?> write(OutboundRecord record) {
        if (hasRefused && endsAtRefusal) {
            return CompletableFuture.failedFuture(new EngineException("an earlier record was refused"));
        }
        byte[] payload = record.payload() == null ? NOTHING : record.payload();
        // No sequence is longer than this one.
        NatsHeaders headers = bucket.isPresent() ? headers(record, Long.MAX_VALUE) : headers(record);
        int size = payload.length + headers.serializedLength();
        try {
            check(record.target(), size);
        } catch (RefusedException e) {
            hasRefused = true;
            return CompletableFuture.failedFuture(e);
        }
        boolean isDoubtful = !room.take(record.target(), size);
        String subject = record.target();
        CompletionStage<?> stored = bucket.isPresent()
                ? bucket.get()
                        .write(
                                record,
                                replaced -> writer.write(subject, headers(record, replaced), payload, isDoubtful))
                : writer.write(subject, headers, payload, isDoubtful);
        return stored.exceptionally(failure -> {
            if (failure instanceof JetStreamWriter.SpentIdException || failure instanceof JetStreamApiException) {
                // A replicated stream can keep the id of a record that it has not stored, and would leave out the next
                // attempt.
                ids.renew(record);
            }
            throw new CompletionException(translated(record, failure));
        });
    }

    private NatsHeaders headers(OutboundRecord record, long replacedSequence) {
        NatsHeaders headers = headers(record);
        headers.append(NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_HDR, String.valueOf(replacedSequence));
        return headers;
    }

    private NatsHeaders headers(OutboundRecord record) {
        NatsHeaders headers = new NatsHeaders();
        for (RecordHeaders.Field field : RecordHeaders.fields(record.headers())) {
            headers.appendData(field.textName(), field.value());
        }
        if (!record.key().isEmpty()) {
            headers.append(BridgeHeaders.KEY, record.key());
        }
        if (!record.target().startsWith(Subjects.BUCKETS)) {
            headers.append(NatsJetStreamConstants.MSG_ID_HDR, ids.of(record));
        } else if (record.payload() == null) {
            headers.append(NatsTable.OPERATION, NatsTable.DELETE);
        }
        return headers;
    }

    private void check(String subject, int size) throws RefusedException {
        if (subject.length() > MAX_SUBJECT_BYTES / 3
                && subject.getBytes(StandardCharsets.UTF_8).length > MAX_SUBJECT_BYTES) {
            throw new RefusedException("the subject has more than " + MAX_SUBJECT_BYTES + " bytes; use a shorter one");
        }
        if (subject.startsWith("$") && COMMANDS.matcher(subject).lookingAt()) {
            throw new RefusedException(
                    "'" + subject + "' is a command to the NATS server; use the subject of a stream");
        }
        if (!Subjects.isValid(subject)) {
            throw new RefusedException("'" + subject
                    + "' is not a subject of NATS; its levels may not be empty or have whitespace, '*' or '>'");
        }
        if (size > connection.getMaxPayload()) {
            throw new RefusedException("the record has " + size + " bytes with its headers; the NATS server accepts "
                    + connection.getMaxPayload() + " (max_payload)");
        }
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof JetStreamApiException refusal && REFUSALS.contains(refusal.getApiErrorCode());
    }

    private static EngineException translated(OutboundRecord record, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof JetStreamApiException)) {
            cause = cause.getCause();
        }
        if (cause instanceof JetStreamApiException refusal && isRefusal(refusal)) {
            return new RefusedException("the stream refuses the record: " + refusal.getErrorDescription());
        }
        return new EngineException("subject '" + record.target() + "': " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        NatsEngine.close(connection);
    }
}
