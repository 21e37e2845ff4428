package io.nexusd.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Publishes records to JetStream in order, and matches the answers of the server by a number in their subject. The client library can do this
 * too, but parses each answer completely, which takes more time than to write the record.
 *
 * <p>The server treats each record on its own. To keep a record from passing one that was not stored, the writer sends nothing after a failure,
 * and waits while the fate of a record is in doubt. Called by the threads of the route and of the connection.
 */
final class JetStreamWriter {
    /** A replicated stream knows the id of a record from an attempt that it has not stored. */
    static final class SpentIdException extends IOException {
        private static final long serialVersionUID = 1L;

        SpentIdException() {
            super("the stream knows the id of the record, but has not stored it");
        }
    }

    private static final class Write {
        private final CompletableFuture<Long> stored = new CompletableFuture<>();
        private String subject;
        private Headers headers;
        private byte[] payload;
        private boolean isDoubtful;
        private long sentNs;

        private int bytes() {
            return subject.length() + headers.serializedLength() + payload.length;
        }
    }

    private static final int DECIMAL = 10;
    private static final Pattern SEQUENCE = Pattern.compile("\"seq\": ?(\\d+)");
    /** In a cluster, a later answer can mean that the leader is gone. Its successor must not get the next records first. */
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Records for a leader that is gone are never answered. */
    private static final int SILENCE_S = 5;

    private final Connection connection;
    private final boolean isClustered;
    private final Predicate<Exception> isFinal;
    /** What the subjects of the answers have before the number. */
    private final String inbox;
    /** The window of the route limits this queue and the next. */
    private final Deque<Write> unsent = new ArrayDeque<>();
    /** By number, the oldest first. */
    private final Map<Long, Write> unanswered = new LinkedHashMap<>();

    private long written;
    private long openBytes;
    private long answeredNs;
    private boolean isInDoubt;
    /** Why nothing more is sent; null while the writer works. */
    private IOException end;

    /**
     * Creates a writer.
     *
     * @param isFinal whether no record may follow one with this failure
     */
    JetStreamWriter(Connection connection, Predicate<Exception> isFinal) {
        this.connection = connection;
        this.isFinal = isFinal;
        isClustered = connection.getServerInfo().getCluster() != null;
        inbox = connection.createInbox() + ".";
        connection.addConnectionListener((changed, event) -> {
            if (event == Events.DISCONNECTED || event == Events.CLOSED) {
                abandon("the connection to the NATS server was lost");
            }
        });
        connection.createDispatcher(this::onAnswer).subscribe(inbox + "*");
        watch();
    }

    /**
     * Writes a record.
     *
     * @param isDoubtful whether the next record has to wait for the answer to this one
     * @return completes on a thread of the connection with the sequence of the stored record; fails with a {@link JetStreamApiException} if the
     *     stream refuses the record, and with an {@link IOException} if the writer has ended, or there is no stream
     */
    synchronized CompletionStage<Long> write(String subject, Headers headers, byte[] payload, boolean isDoubtful) {
        if (end != null) {
            return CompletableFuture.failedFuture(end);
        }
        Write write = new Write();
        write.subject = subject;
        write.headers = headers;
        write.payload = payload;
        write.isDoubtful = isDoubtful;
        unsent.add(write);
        openBytes += write.bytes();
        send();
        return write.stored;
    }

    /** The number of records without an answer. */
    synchronized int openRecords() {
        return unsent.size() + unanswered.size();
    }

    /** Their size. */
    synchronized long openBytes() {
        return openBytes;
    }

    private void send() {
        if (unsent.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        if (unanswered.isEmpty()) {
            answeredNs = now;
        } else if (isClustered && now - unanswered.values().iterator().next().sentNs > LATE_NS) {
            return;
        }
        while (!isInDoubt && !unsent.isEmpty()) {
            Write write = unsent.remove();
            long number = written++;
            write.sentNs = now;
            isInDoubt = write.isDoubtful;
            unanswered.put(number, write);
            try {
                connection.publish(write.subject, inbox + number, write.headers, write.payload);
            } catch (IllegalStateException | IllegalArgumentException e) {
                abandon(e.getMessage());
            }
        }
    }

    private synchronized void onAnswer(Message answer) {
        String subject = answer.getSubject();
        Write write = unanswered.remove(Long.parseLong(subject, inbox.length(), subject.length(), DECIMAL));
        if (write == null) {
            return;
        }
        answeredNs = System.nanoTime();
        openBytes -= write.bytes();
        isInDoubt &= !write.isDoubtful;
        try {
            write.stored.complete(sequenceOf(answer));
        } catch (IOException | JetStreamApiException e) {
            write.stored.completeExceptionally(e);
            if (isFinal.test(e)) {
                stop(e.getMessage());
            }
        }
        send();
    }

    private static long sequenceOf(Message answer) throws IOException, JetStreamApiException {
        if (answer.isStatusMessage()) {
            throw new IOException("no stream has this subject, or it has no leader ("
                    + answer.getStatus().getMessageWithCode() + ")");
        }
        String text = new String(answer.getData(), StandardCharsets.ISO_8859_1);
        Matcher sequence = SEQUENCE.matcher(text);
        if (!text.startsWith("{\"stream\":\"") || text.contains("\"error\"") || !sequence.find()) {
            return new PublishAck(answer).getSeqno();
        }
        if (text.contains("\"seq\":0,")) {
            throw new SpentIdException();
        }
        return Long.parseLong(text, sequence.start(1), sequence.end(1), DECIMAL);
    }

    private synchronized void watch() {
        // A sink works without the right to read the limits of streams.
        Optional<String> denial = NatsConnections.denial(connection).filter(error -> !error.contains("$JS.API."));
        if (denial.isPresent()) {
            abandon(denial.get());
        } else if (isClustered
                && !unanswered.isEmpty()
                && System.nanoTime() - answeredNs > TimeUnit.SECONDS.toNanos(SILENCE_S)) {
            abandon("the stream has not answered for " + SILENCE_S + " seconds");
        } else if (end == null) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::watch);
        }
    }

    private void stop(String reason) {
        if (end == null) {
            end = new IOException(reason);
        }
        unsent.forEach(write -> write.stored.completeExceptionally(end));
        unsent.clear();
    }

    private synchronized void abandon(String reason) {
        stop(reason);
        unanswered.values().forEach(write -> write.stored.completeExceptionally(end));
        unanswered.clear();
    }
}
