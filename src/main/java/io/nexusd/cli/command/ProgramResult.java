package io.nexusd.cli.command;

import io.nexusd.client.JobOutput;
import io.nexusd.client.ReceivedMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** The standard output of a program as the result of its tracked job. Output beyond the limit is only counted. Thread-safe. */
final class ProgramResult {
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private long bytes;

    /** Reads to the end, so that the program never waits for its pipe. */
    void read(Process process) {
        byte[] chunk = new byte[8192];
        try (InputStream output = process.getInputStream()) {
            for (int size = output.read(chunk); size >= 0; size = output.read(chunk)) {
                add(chunk, size);
            }
        } catch (IOException e) {
            // The stream was closed with its process.
        }
    }

    private synchronized void add(byte[] chunk, int size) {
        bytes += size;
        if (bytes <= JobOutput.MAX_RESULT_BYTES) {
            kept.write(chunk, 0, size);
        }
    }

    /** Sets the result of a job. If the output is too large, gives the job up and throws the reason. */
    synchronized void passTo(ReceivedMessage job) throws JobProgram.Failure {
        if (bytes > JobOutput.MAX_RESULT_BYTES) {
            String reason = "the standard output has " + bytes + " bytes, and a result may have at most "
                    + JobOutput.MAX_RESULT_BYTES + "; write the data to a file, and print its name";
            job.giveUp(reason);
            throw new JobProgram.Failure(reason, "");
        }
        job.setResult(JobOutput.of(kept.toByteArray()));
    }
}
