package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/** The state of one probe of a running container: the time of its next run and the result so far. */
final class ProbeState {
    enum Verdict {
        UNKNOWN,
        SUCCESS,
        FAILURE
    }

    private final Probe probe;
    private final String address;
    private final ToIntFunction<IntOrString> portOf;
    private long nextNs;
    private CompletableFuture<Boolean> asked;
    private int successes;
    private int failures;
    private Verdict verdict = Verdict.UNKNOWN;

    ProbeState(Probe probe, String address, ToIntFunction<IntOrString> portOf, long nowNs) {
        this.probe = probe;
        this.address = address;
        this.portOf = portOf;
        nextNs = nowNs + seconds(probe.getInitialDelaySeconds(), 0) * 1_000_000_000L;
    }

    Verdict verdict() {
        return verdict;
    }

    /** Counts a completed run and starts the next one when it is due. */
    Verdict tick(long nowNs) {
        if (asked != null && asked.isDone()) {
            count(!asked.isCompletedExceptionally() && asked.join());
            asked = null;
        }
        if (asked == null && nowNs >= nextNs) {
            nextNs = nowNs + seconds(probe.getPeriodSeconds(), 10) * 1_000_000_000L;
            asked = ask(Duration.ofSeconds(seconds(probe.getTimeoutSeconds(), 1)));
        }
        return verdict;
    }

    private void count(boolean isSuccess) {
        successes = isSuccess ? successes + 1 : 0;
        failures = isSuccess ? 0 : failures + 1;
        if (isSuccess && successes >= seconds(probe.getSuccessThreshold(), 1)) {
            verdict = Verdict.SUCCESS;
        } else if (!isSuccess && failures >= seconds(probe.getFailureThreshold(), 3)) {
            verdict = Verdict.FAILURE;
        }
    }

    private CompletableFuture<Boolean> ask(Duration timeout) {
        if (probe.getHttpGet() == null) {
            throw new IllegalArgumentException("not httpGet: " + probe);
        }
        int port = portOf.applyAsInt(probe.getHttpGet().getPort());
        return CompletableFuture.supplyAsync(() -> succeeds(port, (int) timeout.toMillis()), task -> {
            Thread thread = new Thread(task, "probe of " + address);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /**
     * A blocking socket returns an answer that has arrived, however late this process reads it. The timer of an HTTP client would fail a
     * healthy pod when the machine starves the test.
     */
    private boolean succeeds(int port, int timeoutMs) {
        String request = "GET " + probe.getHttpGet().getPath() + " HTTP/1.1\r\nHost: " + address + ":" + port
                + "\r\nConnection: close\r\n\r\n";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String status = new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
            return status != null && status.matches("HTTP/1\\.1 [23]\\d\\d.*");
        } catch (IOException e) {
            return false;
        }
    }

    private static int seconds(Integer value, int otherwise) {
        return value == null ? otherwise : value;
    }
}
