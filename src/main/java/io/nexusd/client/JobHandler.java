package io.nexusd.client;

/** The code of an application that runs jobs, and gives their results. */
@FunctionalInterface
public interface JobHandler {
    /** Runs a job as a {@link MessageHandler} does. Returns its result, or null for none. Only a tracked job keeps its result. */
    JobOutput run(ReceivedMessage job) throws Exception;
}
