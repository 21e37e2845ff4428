package io.nexusd.model;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The generator of message ids: UUIDs of version 7 (RFC 9562), with the time in milliseconds, a counter within the millisecond and random
 * bits. Their texts are in the order of creation, so that the later one of two retained messages of the same millisecond is the newer. The ids
 * are unique, not secret: the random bits come from a seed, without locks or system calls. Not thread-safe; the generators of several event
 * loops share the counter that keeps their ids in order.
 */
public final class MessageIds {
    private static final int COUNTER_BITS = 12;
    private static final int OF_APPLICATIONS = 7;
    private static final int OF_DEAD_LETTERS = 8;

    private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** The positions of the parts of the text that change within a millisecond. */
    private static final int COUNTER_AT = 15;

    private static final int LAST_RANDOM_AT = 28;

    private final AtomicLong newest;
    private final SplittableRandom random;
    private final int version;
    /** The text of the last id, and its time. The next id of the same millisecond replaces only the counter and 32 random bits. */
    private byte[] text;

    private long textMs = -1;

    /**
     * Creates a generator.
     *
     * @param newest time and counter of the newest id of the node, shared by its generators; 0 at first
     */
    public MessageIds(AtomicLong newest, long seed) {
        this(newest, seed, OF_APPLICATIONS);
    }

    private MessageIds(AtomicLong newest, long seed, int version) {
        this.version = version;
        this.newest = newest;
        random = new SplittableRandom(seed);
    }

    /** Creates a generator that shares no counter, so its ids are in order with those of others by the millisecond only. */
    public MessageIds() {
        this(new AtomicLong(), UUID.randomUUID().getLeastSignificantBits());
    }

    /** Creates a generator whose ids have version 8. No publisher chooses an id, so this marks what a daemon has published. */
    public static MessageIds ofDeadLetters() {
        return new MessageIds(new AtomicLong(), UUID.randomUUID().getLeastSignificantBits(), OF_DEAD_LETTERS);
    }

    /** Whether an id was given to the message of an application. */
    public static boolean isOfApplication(String id) {
        return id.length() > COUNTER_AT && id.charAt(COUNTER_AT - 1) == DIGITS[OF_APPLICATIONS];
    }

    /** The next id. It is greater than all earlier ones, even after a backward step of the clock. */
    @SuppressWarnings("deprecation") // The constructor that only copies ASCII.
    public String next(long nowMs) {
        long at = newest.accumulateAndGet(nowMs << COUNTER_BITS, (last, now) -> Math.max(last + 1, now));
        if (at >>> COUNTER_BITS != textMs) {
            beginMillisecond(at >>> COUNTER_BITS);
        }
        writeDigits(COUNTER_AT, COUNTER_BITS / 4, (int) at);
        writeDigits(LAST_RANDOM_AT, Integer.SIZE / 4, random.nextInt());
        return new String(text, 0, 0, text.length);
    }

    private void beginMillisecond(long ms) {
        long high = ms << 16 | (long) version << COUNTER_BITS;
        long low = random.nextLong() & 0x3FFF_FFFF_FFFF_FFFFL | 0x8000_0000_0000_0000L;
        text = new UUID(high, low).toString().getBytes(StandardCharsets.US_ASCII);
        textMs = ms;
    }

    /** Writes the last hexadecimal digits of a value. */
    private void writeDigits(int offset, int count, int value) {
        int left = value;
        for (int i = offset + count - 1; i >= offset; i--) {
            text[i] = DIGITS[left & 0xF];
            left >>>= 4;
        }
    }
}
