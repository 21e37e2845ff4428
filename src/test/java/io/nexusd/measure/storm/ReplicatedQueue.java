package io.nexusd.measure.storm;

import java.util.concurrent.CompletionStage;

/** A job queue on three servers with disks, with one publisher and one worker. Closing it ends its clients and its processes. */
interface ReplicatedQueue extends AutoCloseable {
    /** The most jobs that the worker holds. A larger prefetch would hide a pause of the servers. */
    int HELD_JOBS = 16;

    /** Does a job. The queue acknowledges the job when the handler returns. */
    interface Handler {
        void handle(byte[] payload) throws InterruptedException;
    }

    /** Publishes a job with a unique number. The stage completes when the job is confirmed, or when the client gives up. */
    CompletionStage<?> publish(int job, byte[] payload);

    /** Starts the worker, which does one job at a time. */
    void work(Handler handler) throws Exception;

    /** Injects a fault, waits until all servers take part again, and returns the role of the server that the fault has hit. */
    String suffer(Disturbance fault) throws Exception;

    @Override
    void close();
}
