package io.nexusd.transport.http2;

import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.transport.listen.ConnectionLimits;
import java.util.Optional;

/**
 * The keepalive and timeout decisions for one connection: when to send a ping, and when and why to close. In: an observation of the
 * connection at each check. Not thread-safe.
 */
final class ConnectionWatch {
    /** The progress that an incomplete request has to make within the request timeout. */
    static final int MIN_PROGRESS_BYTES = 16 * 1024;

    /** A decision, and the time of the next check. */
    record Check(Action action, String reason, long againNs) {}

    /** The action to take on the connection. */
    enum Action {
        NOTHING,
        PING,
        CLOSE_SILENT,
        CLOSE_UNFINISHED,
        CLOSE_IDLE
    }

    /**
     * An observation of a connection.
     *
     * @param heardNs the time of the last read; before the first one, the time of the opening
     * @param receivedBytes all bytes received
     * @param flushedBytes all bytes that have left this process
     * @param unheardBytes the bytes that have left this process since the last read
     * @param writesStuck whether bytes wait because the send buffer of the socket is full
     * @param http2 whether the protocol is HTTP/2
     * @param greeted whether the opening is complete: the SETTINGS of HTTP/2, or one byte of HTTP/1
     * @param unfinished whether a frame, a header block or an HTTP/1 request is incomplete
     * @param unit a number that differs for each of these
     * @param busy whether a call is open
     */
    record Observation(
            long heardNs,
            long receivedBytes,
            long flushedBytes,
            long unheardBytes,
            boolean writesStuck,
            boolean http2,
            boolean greeted,
            boolean unfinished,
            long unit,
            boolean busy) {}

    private final long openedNs;
    private final ListenerRole listener;
    private final DrainTime drain;
    private long drainedNs;
    private long flushedBytes;
    private boolean writesStuck;
    /** The last time at which the client had read everything, or a part of what waited. */
    private long readNs;

    private long idleSinceNs;
    private long pingedNs;
    private boolean pinged;
    private boolean marked;
    private long markNs;
    private long markUnit;
    private long markBytes;
    private long expectedNs;

    ConnectionWatch(long nowNs, ListenerRole listener) {
        openedNs = nowNs;
        this.listener = listener;
        drain = new DrainTime(nowNs);
        drainedNs = nowNs;
        readNs = nowNs;
        idleSinceNs = nowNs;
        expectedNs = Long.MAX_VALUE;
    }

    /** Decides what to do after an observation. */
    Check check(Observation seen, ConnectionLimits limits, long nowNs) {
        noteDrained(seen, nowNs);
        drain.measure(seen.flushedBytes(), seen.heardNs(), nowNs);
        idleSinceNs = seen.busy() ? nowNs : idleSinceNs;
        // A late check means that this process was paused, which may have caused the silence.
        boolean late = expectedNs != Long.MAX_VALUE && nowNs - expectedNs > limits.keepaliveTimeoutNs() / 4;
        Check check = decide(seen, limits, nowNs, late);
        expectedNs = check.againNs();
        return check;
    }

    private Check decide(Observation seen, ConnectionLimits limits, long nowNs, boolean late) {
        if (!seen.greeted()) {
            return untilThen(
                    Action.CLOSE_UNFINISHED,
                    "no HTTP greeting within " + ms(limits.openingNs(listener)) + " (" + limits.openingKey(listener)
                            + ")",
                    openedNs + limits.openingNs(listener),
                    nowNs,
                    limits);
        }
        Optional<Check> unfinished = unfinished(seen, limits, nowNs);
        if (unfinished.isPresent()) {
            return unfinished.get();
        }
        long idleNs = idleSinceNs + limits.idleTimeoutNs();
        if (nowNs - idleNs >= 0 && !seen.busy()) {
            return new Check(
                    Action.CLOSE_IDLE,
                    "no call for " + ms(limits.idleTimeoutNs()) + " (connections.idle-timeout-ms)",
                    nowNs + limits.keepaliveIntervalNs());
        }
        return alive(seen, limits, nowNs, late);
    }

    /** A socket whose send buffer drains again shows that the other host acknowledges data. */
    private void noteDrained(Observation seen, long nowNs) {
        if (writesStuck && seen.flushedBytes() > flushedBytes) {
            drainedNs = nowNs;
        }
        if (!writesStuck || seen.flushedBytes() > flushedBytes) {
            readNs = nowNs;
        }
        writesStuck = seen.writesStuck();
        flushedBytes = seen.flushedBytes();
    }

    private Optional<Check> unfinished(Observation seen, ConnectionLimits limits, long nowNs) {
        if (!seen.unfinished()) {
            marked = false;
            return Optional.empty();
        }
        boolean advanced = seen.unit() != markUnit || seen.receivedBytes() - markBytes >= MIN_PROGRESS_BYTES;
        if (!marked || advanced) {
            marked = true;
            markNs = nowNs;
            markUnit = seen.unit();
            markBytes = seen.receivedBytes();
        }
        return nowNs - markNs < limits.requestTimeoutNs()
                ? Optional.empty()
                : Optional.of(new Check(
                        Action.CLOSE_UNFINISHED,
                        "a request has not advanced by " + MIN_PROGRESS_BYTES + " bytes within "
                                + ms(limits.requestTimeoutNs()) + " (connections.request-timeout-ms)",
                        nowNs + limits.keepaliveIntervalNs()));
    }

    private Check alive(Observation seen, ConnectionLimits limits, long nowNs, boolean late) {
        long signNs = seen.heardNs() - drainedNs > 0 ? seen.heardNs() : drainedNs;
        long timeoutNs = limits.keepaliveTimeoutNs() + drain.ofNs(seen.unheardBytes());
        if (!seen.http2()) {
            // What the client sends does not show that it reads. There are no pings with HTTP/1 that would.
            long stuckNs = readNs + limits.keepaliveIntervalNs() + timeoutNs;
            return seen.writesStuck()
                    ? untilThen(Action.CLOSE_SILENT, silent(readNs, nowNs), stuckNs, nowNs, limits)
                    : again(nowNs + limits.keepaliveIntervalNs(), nowNs, limits);
        }
        pinged &= signNs - pingedNs <= 0;
        if (!pinged || late) {
            long dueNs = signNs + limits.keepaliveIntervalNs();
            if (nowNs - dueNs < 0 && !late) {
                return again(dueNs, nowNs, limits);
            }
            pinged = true;
            pingedNs = nowNs;
            return new Check(
                    Action.PING, "", nowNs + Math.min(limits.keepaliveTimeoutNs(), limits.keepaliveIntervalNs()));
        }
        return untilThen(Action.CLOSE_SILENT, silent(signNs, nowNs), pingedNs + timeoutNs, nowNs, limits);
    }

    private Check untilThen(Action action, String reason, long dueNs, long nowNs, ConnectionLimits limits) {
        return nowNs - dueNs >= 0
                ? new Check(action, reason, nowNs + limits.keepaliveIntervalNs())
                : again(dueNs, nowNs, limits);
    }

    private Check again(long dueNs, long nowNs, ConnectionLimits limits) {
        long soonest = marked ? Math.min(dueNs - nowNs, markNs + limits.requestTimeoutNs() - nowNs) : dueNs - nowNs;
        long waitNs = Math.min(soonest, Math.min(limits.keepaliveIntervalNs(), limits.requestTimeoutNs()));
        return new Check(Action.NOTHING, "", nowNs + waitNs);
    }

    private static String silent(long signNs, long nowNs) {
        return "no sign of life for " + ms(nowNs - signNs)
                + " (connections.keepalive-interval-ms and connections.keepalive-timeout-ms)";
    }

    private static String ms(long ns) {
        return ns / 1_000_000 + " ms";
    }
}
