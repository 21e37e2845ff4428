package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/** The state of one probe of a running container: the time of its next run and the result so far. */
final class ProbeState {
    enum Verdict {
        UNKNOWN,
        SUCCESS,
        FAILURE
    }

    private static final int RECHECK_MS = 100;

    private final Probe probe;
    private final Starvation starvation;
    private final String address;
    private final ToIntFunction<IntOrString> portOf;
    private long nextNs;
    private CompletableFuture<Optional<String>> asked;
    private int successes;
    private final List<String> failures = new ArrayList<>();
    private Verdict verdict = Verdict.UNKNOWN;

    ProbeState(Probe probe, Starvation starvation, String address, ToIntFunction<IntOrString> portOf, long nowNs) {
        this.probe = probe;
        this.starvation = starvation;
        this.address = address;
        this.portOf = portOf;
        nextNs = nowNs + seconds(probe.getInitialDelaySeconds(), 0) * 1_000_000_000L;
    }

    Verdict verdict() {
        return verdict;
    }

    /** The time and cause of each failed run since the last successful one. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Counts a completed run and starts the next one when it is due. */
    Verdict tick(long nowNs) {
        if (asked != null && asked.isDone()) {
            count(asked.join());
            asked = null;
        }
        if (asked == null && nowNs >= nextNs) {
            nextNs = nowNs + seconds(probe.getPeriodSeconds(), 10) * 1_000_000_000L;
            asked = ask(Duration.ofSeconds(seconds(probe.getTimeoutSeconds(), 1)));
        }
        return verdict;
    }

    private void count(Optional<String> failure) {
        boolean isSuccess = failure.isEmpty();
        successes = isSuccess ? successes + 1 : 0;
        failure.ifPresentOrElse(cause -> failures.add(Instant.now() + " " + cause), failures::clear);
        if (isSuccess && successes >= seconds(probe.getSuccessThreshold(), 1)) {
            verdict = Verdict.SUCCESS;
        } else if (!isSuccess && failures.size() >= seconds(probe.getFailureThreshold(), 3)) {
            verdict = Verdict.FAILURE;
        }
    }

    private CompletableFuture<Optional<String>> ask(Duration timeout) {
        if (probe.getHttpGet() == null) {
            throw new IllegalArgumentException("not httpGet: " + probe);
        }
        int port = portOf.applyAsInt(probe.getHttpGet().getPort());
        return CompletableFuture.supplyAsync(() -> failure(port, timeout), task -> {
            Thread thread = new Thread(task, "probe of " + address);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /**
     * A blocking socket returns an answer that has arrived, however late this process reads it. The timer of an HTTP client would fail a
     * healthy pod when the machine starves the test.
     */
    private Optional<String> failure(int port, Duration timeout) {
        int timeoutMs = (int) timeout.toMillis();
        BooleanSupplier isStarved = starvation.watch(timeout);
        String request = "GET " + probe.getHttpGet().getPath() + " HTTP/1.1\r\nHost: " + address + ":" + port
                + "\r\nConnection: close\r\n\r\n";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            BufferedReader answer =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            String status = statusLine(socket, answer, isStarved);
            return status != null && status.matches("HTTP/1\\.1 [23]\\d\\d.*")
                    ? Optional.empty()
                    : Optional.of(status + " " + answer.lines().reduce("", (earlier, last) -> last));
        } catch (IOException | UncheckedIOException e) {
            return Optional.of(e.toString());
        }
    }

    /** Waits beyond the timeout while the machine, not the daemon, is the cause. */
    private static String statusLine(Socket socket, BufferedReader answer, BooleanSupplier isStarved)
            throws IOException {
        boolean waits = true;
        while (true) {
            try {
                return answer.readLine();
            } catch (SocketTimeoutException e) {
                if (!waits) {
                    throw e;
                }
                // One more read follows: a daemon that is no longer starved may just have answered.
                waits = isStarved.getAsBoolean();
                socket.setSoTimeout(RECHECK_MS);
            }
        }
    }

    private static int seconds(Integer value, int otherwise) {
        return value == null ? otherwise : value;
    }
}
