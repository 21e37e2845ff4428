package io.nexusd.bench;

import io.nexusd.client.NexusdClient;
import io.nexusd.model.Endpoint;
import io.nexusd.transport.connect.ClientOptions;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of a run.
 *
 * @param client how clients connect, and their credential
 * @param javaClients the maker of clients of the public API; empty for those of the benchmark itself
 * @param ratePerSecond total rate of all publishers, 0 for full speed
 * @param callsInFlight maximum number of unanswered calls of one publisher in mode unary
 * @param window maximum number of messages in flight
 * @param batch maximum number of messages in one PublishBatch, 0 for the default
 * @param endToEnd whether a message is in flight until all subscribers have received it, rather than until the response
 * @param pids processes on this host whose CPU time and memory is reported
 */
record BenchPlan(
        Endpoint publishTo,
        Endpoint subscribeAt,
        ClientOptions client,
        Optional<ClientSource> javaClients,
        Mode mode,
        Codec codec,
        String topic,
        int payloadBytes,
        int publishers,
        int subscribers,
        long ratePerSecond,
        int callsInFlight,
        int window,
        int batch,
        boolean endToEnd,
        int warmUpMs,
        int durationMs,
        int timeoutMs,
        List<Long> pids) {

    /** Connects clients of the public API. */
    interface ClientSource {
        NexusdClient connect(Endpoint daemon);
    }

    /** The methods with which messages are published and received. */
    enum Mode {
        /** Publish with a call for each message, Subscribe with an event for each. */
        UNARY,
        /** PublishStream, Subscribe with an event for each message. */
        STREAM,
        /** PublishBatchStream, Subscribe with accept_batches. */
        BATCH
    }

    /** The encoding of messages in the client. */
    enum Codec {
        /** Requests are copies of a template, and only the counted fields of responses are decoded. */
        RAW,
        /** Everything is encoded and decoded by generated classes, as in an application. */
        PROTOBUF
    }

    /** The default window in bytes. */
    private static final int WINDOW_BYTES = 16 * 1024 * 1024;

    /** The default window in messages. */
    private static final int WINDOW_MESSAGES = 8192;

    /** The limit for one write or batch, unless a single message is larger. */
    private static final int WRITE_BYTES = 64 * 1024;

    private static final int WRITE_MESSAGES = 256;

    static int defaultWindow(int payloadBytes) {
        return Math.max(16, Math.min(WINDOW_MESSAGES, WINDOW_BYTES / payloadBytes));
    }

    /** Returns the maximum number of messages in one write. */
    int messagesPerWrite() {
        int fitting = Math.max(1, WRITE_BYTES / payloadBytes);
        return switch (mode) {
            case UNARY -> 1;
            case STREAM -> Math.min(WRITE_MESSAGES, fitting);
            case BATCH -> batch == 0 ? Math.min(WRITE_MESSAGES, fitting) : batch;
        };
    }

    boolean isFullSpeed() {
        return ratePerSecond == 0;
    }
}
