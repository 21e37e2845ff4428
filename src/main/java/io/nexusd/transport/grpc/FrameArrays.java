package io.nexusd.transport.grpc;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The arrays of large writes, which are used again once these writes have reached their connections. An array whose write fails or
 * stalls is left to the garbage collector. Not thread-safe.
 */
public final class FrameArrays {
    /** Lends nothing, so any thread may use it. */
    public static final FrameArrays NONE = new FrameArrays(0);

    private static final int MAX_ARRAYS = 8;

    /** A write uses at least this part of its array, so that a stalled stream holds little more than its bytes. */
    private static final int MIN_USE_DIVISOR = 3;

    private static final class Lent {
        private final byte[] array;
        private final List<Future<?>> writes = new ArrayList<>();
        private Buffer frames;

        Lent(byte[] array) {
            this.array = array;
        }

        boolean isFree() {
            for (int i = 0; i < writes.size(); i++) {
                if (!writes.get(i).succeeded()) {
                    return false;
                }
            }
            return !writes.isEmpty();
        }
    }

    private final int arrayBytes;
    private final Deque<Lent> lent = new ArrayDeque<>();

    /** Creates a pool of arrays of this size. */
    public FrameArrays(int arrayBytes) {
        this.arrayBytes = arrayBytes;
    }

    /** Returns an array of at least this size, with any content. It is not used again before {@link #onWrite} was called for it. */
    byte[] take(int bytes) {
        if (bytes >= arrayBytes || bytes < arrayBytes / MIN_USE_DIVISOR) {
            return new byte[bytes];
        }
        for (Lent one : lent) {
            if (one.isFree()) {
                one.writes.clear();
                one.frames = null;
                return one.array;
            }
        }
        if (lent.size() == MAX_ARRAYS) {
            lent.remove();
        }
        lent.add(new Lent(new byte[arrayBytes]));
        return lent.getLast().array;
    }

    /** Notes the frames that were built in an array. */
    @SuppressWarnings("ReferenceEquality") // Arrays are lent, not compared.
    void onBuilt(byte[] array, Buffer frames) {
        if (array.length == arrayBytes) {
            for (Lent one : lent) {
                one.frames = one.array == array ? frames : one.frames;
            }
        }
    }

    /** Keeps the array of frames until a write has succeeded. Further writes may be noted while an earlier one is pending. */
    @SuppressWarnings("ReferenceEquality") // Other frames may have the same content.
    public void onWrite(Buffer frames, Future<?> write) {
        if (frames.length() >= arrayBytes / MIN_USE_DIVISOR) {
            for (Lent one : lent) {
                if (one.frames == frames) {
                    one.writes.add(write);
                }
            }
        }
    }
}
