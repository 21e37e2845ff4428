package io.nexusd.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** Floods of HTTP/2 frames that carry nothing or cancel calls. */
public final class Http2Flood {
    /** The floods that every port has to stop. */
    public static final List<String> KINDS = List.of(
            "resets",
            "pings",
            "settings",
            "priorities",
            "windows",
            "empty data",
            "padding",
            "continuations",
            "unknown");

    /** Data of ended calls, which the server answers with resets. */
    public static final String MADE_RESETS = "made resets";

    /** The error code with which a flood ends. */
    public static final int ENHANCE_YOUR_CALM = 0xb;

    private static final int FRAMES_PER_WRITE = 1000;
    private static final int WRITES = 3000;
    private static final int WRITES_ABOVE_DEFAULT_BURST = 25;
    private static final int LIMIT_S = 60;

    /** Writes a part of a flood; its streams start with the given number. */
    private interface Flood {
        byte[] frames(int firstStream);
    }

    private Http2Flood() {}

    /** Writes until the other side closes the connection; returns the error code that it sent. */
    public static int errorAfter(RawHttp2 flooder, String kind)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Integer> end = flooder.goAway();
        write(flooder, flood(kind), WRITES, end);
        return end.get(LIMIT_S, TimeUnit.SECONDS);
    }

    /** Writes more frames than a daemon allows at once by default, and waits until it has read them or closed the connection. */
    public static void exceedTheDefaultBurst(RawHttp2 flooder, String kind) {
        CompletableFuture<Integer> end = flooder.goAway();
        write(flooder, flood(kind), WRITES_ABOVE_DEFAULT_BURST, end);
        flooder.endOutput();
        end.join();
    }

    private static void write(RawHttp2 flooder, Flood flood, int writes, CompletableFuture<Integer> end) {
        try {
            for (int i = 0; i < writes && !end.isDone(); i++) {
                flooder.write(flood.frames(1 + 2 * FRAMES_PER_WRITE * i));
            }
        } catch (IOException e) {
            // The connection is closed.
        }
    }

    private static Flood flood(String kind) {
        byte[] call = RawHttp2.call("/nexusd.sidecar.SidecarService/GetTopics");
        return switch (kind) {
            case "resets" ->
                first -> repeat(i -> join(
                        RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, first + 2 * i, call),
                        RawHttp2.frame(RawHttp2.RST_STREAM, 0, first + 2 * i, new byte[4])));
            case "made resets" ->
                first -> repeat(i -> join(
                        RawHttp2.frame(
                                RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, first + 2 * i, call),
                        RawHttp2.frame(RawHttp2.DATA, 0, first + 2 * i, new byte[5])));
            case "pings" -> first -> repeat(i -> RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            case "settings" -> first -> repeat(i -> RawHttp2.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]));
            case "priorities" ->
                first -> repeat(i -> RawHttp2.frame(RawHttp2.PRIORITY, 0, first + 2 * i, new byte[] {0, 0, 0, 0, 1}));
            case "windows" ->
                first -> repeat(i -> RawHttp2.frame(RawHttp2.WINDOW_UPDATE, 0, 0, new byte[] {0, 0, 0, 1}));
            case "unknown" -> first -> repeat(i -> RawHttp2.frame(0x20, 0, 0, new byte[4]));
            case "empty data" -> onOneStream(call, RawHttp2.frame(RawHttp2.DATA, 0, 1, new byte[0]));
            case "padding" -> onOneStream(call, RawHttp2.frame(RawHttp2.DATA, 8, 1, new byte[] {0}));
            case "continuations" ->
                first -> join(
                        first == 1 ? RawHttp2.frame(RawHttp2.HEADERS, 0, 1, call) : new byte[0],
                        repeat(i -> RawHttp2.frame(RawHttp2.CONTINUATION, 0, 1, new byte[0])));
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private static Flood onOneStream(byte[] call, byte[] frame) {
        return first -> join(
                first == 1 ? RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call) : new byte[0],
                repeat(i -> frame));
    }

    private static byte[] repeat(IntFunction<byte[]> frame) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = 0; i < FRAMES_PER_WRITE; i++) {
            frames.writeBytes(frame.apply(i));
        }
        return frames.toByteArray();
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
