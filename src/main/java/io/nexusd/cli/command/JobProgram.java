package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.model.JobStatus;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/** The program of {@link Work}, which runs once for each job, without a shell. Thread-safe. */
final class JobProgram implements AutoCloseable {
    /** A child of the program may keep its standard error or output open. */
    private static final long LAST_OUTPUT_MS = 2000;

    /** The time between SIGTERM and SIGKILL for a program that has exceeded its limit, or whose job is cancelled. */
    private static final long GRACE_MS = 5000;

    /** The exit codes after SIGINT and SIGTERM. */
    private static final Set<Integer> STOP_CODES = Set.of(130, 143);

    /** A signal to all processes of a service may be noticed here later than the end of the program. */
    private static final long SIGNAL_DELAY_MS = 1000;

    /** A run that has not completed its job. */
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;

        private final String errorOutput;

        Failure(String reason, String errorOutput) {
            super(reason);
            this.errorOutput = errorOutput;
        }

        /** The client sends this text as the error of the job. */
        @Override
        @SuppressWarnings(
                "OverrideThrowableToString") // Operators want the words of the program, without the name of this class.
        public String toString() {
            return errorOutput.isEmpty() ? getMessage() : errorOutput;
        }
    }

    private final List<String> command;
    private final long timeoutMs;
    private final PrintStream errors;
    private final ProcessGroups groups = new ProcessGroups();
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** Each completes when its program has ended, or is to be killed. */
    private final Map<Process, CompletableFuture<?>> waits = new ConcurrentHashMap<>();

    private volatile boolean isKilled;

    /**
     * Checks the program before any job is taken, because a typing error would use up the attempts of all.
     *
     * @param timeoutMs the limit of one run; 0 for none
     * @param errors gets a copy of its standard error
     */
    JobProgram(List<String> command, long timeoutMs, PrintStream errors) {
        this.command = List.copyOf(command);
        this.timeoutMs = timeoutMs;
        this.errors = errors;
        if (!mayExist(command.get(0))) {
            throw new CliException(
                    CliException.USAGE,
                    "'" + command.get(0)
                            + "' is no executable file; give its path, or use sh -c for a line of the shell");
        }
        groups.limitation().ifPresent(text -> errors.println("warning: " + text));
    }

    private static boolean mayExist(String program) {
        String path = System.getenv("PATH");
        // Windows also tries extensions and further directories.
        if (File.separatorChar != '/' || path == null) {
            return true;
        }
        return ProcessGroups.find(program, program.contains("/") ? "" : path).isPresent();
    }

    /**
     * Runs the program to its end. Returns false if the program was stopped with the worker or by a cancellation, which says nothing about
     * the job.
     */
    boolean run(ReceivedMessage job) throws Failure, InterruptedException {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        if (!job.isTracked()) {
            return run(job, cancelled);
        }
        // The client interrupts this thread for a cancellation, which must not break off the steps that end the
        // program.
        FutureTask<Boolean> run = new FutureTask<>(() -> run(job, cancelled));
        inBackground(run);
        while (true) {
            try {
                return run.get();
            } catch (InterruptedException e) {
                cancelled.complete(null);
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case Failure failure -> throw failure;
                    case RuntimeException failure -> throw failure;
                    default -> throw new IllegalStateException(e);
                }
            }
        }
    }

    private boolean run(ReceivedMessage job, CompletableFuture<Void> cancelled) throws Failure, InterruptedException {
        if (isKilled) {
            return false;
        }
        Process process = start(job);
        AtomicReference<byte[]> tail = new AtomicReference<>(new byte[0]);
        Thread reader = inBackground(() -> read(process, tail));
        ProgramResult result = job.isTracked() ? new ProgramResult() : null;
        Thread resultReader = result == null ? null : inBackground(() -> result.read(process));
        boolean isInTime;
        try {
            inBackground(() -> write(job.payload(), process));
            isInTime = awaitEnd(
                    process,
                    CompletableFuture.anyOf(process.onExit(), cancelled),
                    timeoutMs == 0 ? Long.MAX_VALUE : timeoutMs);
            boolean mustStop = !isInTime || (cancelled.isDone() && process.isAlive());
            if (mustStop) {
                groups.terminate(process);
                awaitEnd(process, process.onExit(), GRACE_MS);
            }
            if (mustStop || process.isAlive()) {
                groups.kill(process);
            }
            process.waitFor();
        } finally {
            process.toHandle().destroyForcibly();
            groups.forget(process);
        }
        reader.join(LAST_OUTPUT_MS);
        // A replacement character is longer than the byte that it stands for, and would push the end out of the limit.
        String errorOutput = new String(tail.get(), StandardCharsets.UTF_8)
                .replace((char) 0xFFFD, '?')
                .strip();
        if (!isInTime) {
            String reason = "timed out after " + timeoutMs + " ms";
            throw new Failure(reason, withEnd(reason, errorOutput));
        }
        int exitCode = process.exitValue();
        if (exitCode != 0 && !cancelled.isDone() && !wasStopped(exitCode)) {
            throw new Failure("exit code " + exitCode, errorOutput);
        }
        if (exitCode == 0 && result != null) {
            resultReader.join(LAST_OUTPUT_MS);
            result.passTo(job);
        }
        return exitCode == 0;
    }

    /** Waits until a future is complete or the program is to be killed; returns false if the time has passed before. */
    private boolean awaitEnd(Process process, CompletableFuture<?> wait, long withinMs) throws InterruptedException {
        waits.put(process, wait);
        try {
            if (!isKilled) {
                wait.get(withinMs, TimeUnit.MILLISECONDS);
            }
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            waits.remove(process);
        }
    }

    private boolean wasStopped(int exitCode) throws InterruptedException {
        return isKilled || (STOP_CODES.contains(exitCode) && stopping.await(SIGNAL_DELAY_MS, TimeUnit.MILLISECONDS));
    }

    /** A reason, and as much of the end of the error output as the error of a job can hold. */
    private static String withEnd(String reason, String errorOutput) {
        String end = errorOutput;
        while (end.getBytes(StandardCharsets.UTF_8).length > JobStatus.MAX_ERROR_BYTES - reason.length() - 1) {
            end = end.substring(end.offsetByCodePoints(0, 1));
        }
        return (reason + "\n" + end).strip();
    }

    private Process start(ReceivedMessage job) throws Failure {
        // Windows passes variables as UTF-16.
        if (File.separatorChar == '/'
                && JobVariables.wouldGarble(job, Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")))) {
            String reason =
                    "the topic or a header has characters that the locale of this worker lacks; start it with LC_ALL=C.UTF-8";
            throw new Failure(reason, reason);
        }
        ProcessBuilder program = new ProcessBuilder(command)
                .redirectOutput(job.isTracked() ? ProcessBuilder.Redirect.PIPE : ProcessBuilder.Redirect.INHERIT);
        JobVariables.set(job, program.environment());
        try {
            return groups.start(program);
        } catch (IOException e) {
            throw new Failure(e.getMessage(), "");
        }
    }

    /** The worker has been asked to stop. A supervisor may have sent the same signal to the programs. */
    void onStopping() {
        stopping.countDown();
    }

    /** Makes each run kill its program and the children, whose jobs are about to go to other workers. */
    void kill() {
        isKilled = true;
        waits.values().forEach(wait -> wait.complete(null));
    }

    @Override
    public void close() {
        groups.close();
    }

    private static Thread inBackground(Runnable task) {
        Thread thread = new Thread(task, "job-pipe");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void write(byte[] payload, Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(payload);
        } catch (IOException e) {
            // The program does not read its input to the end.
        }
    }

    private void read(Process process, AtomicReference<byte[]> tail) {
        byte[] chunk = new byte[8192];
        try (InputStream output = process.getErrorStream()) {
            for (int size = output.read(chunk); size >= 0; size = output.read(chunk)) {
                byte[] both = ByteBuffer.allocate(tail.get().length + size)
                        .put(tail.get())
                        .put(chunk, 0, size)
                        .array();
                tail.set(Arrays.copyOfRange(both, Math.max(0, both.length - JobStatus.MAX_ERROR_BYTES), both.length));
                errors.write(chunk, 0, size);
            }
        } catch (IOException e) {
            // The stream was closed with its process.
        }
    }
}
