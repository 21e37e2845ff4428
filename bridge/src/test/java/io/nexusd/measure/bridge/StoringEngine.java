package io.nexusd.measure.bridge;

import java.util.List;

/** An engine in a process of its own that can be killed, with one place for the records of the bridge and one for those of the test. */
interface StoringEngine extends AutoCloseable {
    /**
     * A record that the bridge has written.
     *
     * @param key the topic of the message
     * @param id the header {@code nexusd-id}
     */
    record Stored(String key, String value, String id) {}

    /** A connection of the client library. */
    interface DirectWriter extends AutoCloseable {
        /**
         * Writes a record.
         *
         * @param number selects the key, as in {@link Throughput}
         * @param onStored runs when the record is confirmed, on any thread
         */
        void write(int number, byte[] payload, Runnable onStored) throws Exception;

        /** Waits until everything is confirmed. */
        @Override
        void close() throws Exception;
    }

    /** The section {@code engines} of the bridge. */
    String settings();

    /** The sink rule for messages on {@code out/+}. */
    String sinkRule();

    /** The source rule for the records of {@link #write}, which become messages on {@code in/+}. */
    String sourceRule();

    /** Whether bridges of a group share the source by partitions. */
    boolean hasPartitions();

    /** Stores a record with the key and value. Returns when the engine has confirmed it, also after a restart. */
    void write(int key, String value) throws Exception;

    /** Waits until all records are confirmed. */
    void flush() throws Exception;

    /** All records that the bridge has written, those with one key in their order. */
    List<Stored> stored() throws Exception;

    /**
     * Connects with the client library of the engine, and its default options.
     *
     * @param withHeaders whether each record has headers as the bridge writes them
     */
    DirectWriter connect(boolean withHeaders) throws Exception;

    long pid();

    void kill();

    void start();

    @Override
    void close();
}
