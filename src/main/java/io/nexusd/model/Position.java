package io.nexusd.model;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * What a subscription has received, in terms that are valid on every node of a mesh. An origin is the instance on which a message was
 * published. Clients get a position as an opaque text. It grants nothing: a replay is judged by the rights of its caller.
 *
 * @param cluster the hash of the cluster id
 * @param home the instance that served the subscription
 * @param floor the subscription needs no message up to this number from the origins that are not in {@code numbers}
 * @param numbers the last received number of each origin that has sent something recently
 * @param reported the origins whose loss was reported as a gap, with the clock of the mesh at that time
 */
public record Position(
        int cluster, String home, long floor, Map<String, Long> numbers, Map<String, Long> reported, Set<Flag> flags) {
    /** The most origins in a position. */
    public static final int MAX_ORIGINS = 4096;

    private static final int MAX_ENTRY_BYTES = 2 + 3 * NodeId.MAX_LENGTH + Long.BYTES;
    private static final int MAX_TEXT_LENGTH = 256 * 1024;
    private static final int FORMAT = 1;
    private static final int UUID_LENGTH = 36;
    private static final String REMEDY = "; send it as the daemon has sent it, or resume without it";

    /** The circumstances of a position. */
    public enum Flag {
        /** The home had peers, so a node that has none yet should wait for them. */
        MESHED(1),
        /** Messages before the position may be missing. */
        INEXACT(2),
        /** The subscription has not received all of its retained messages. */
        LACKS_RETAINED(4),
        /** The messages that a session holds after the position may follow others that only a log has. */
        INCOMPLETE(8);

        private final int bit;

        Flag(int bit) {
            this.bit = bit;
        }
    }

    public Position {
        numbers = Map.copyOf(numbers);
        reported = Map.copyOf(reported);
        flags = Set.copyOf(flags);
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }

    public Position with(Flag flag) {
        Set<Flag> more = EnumSet.of(flag);
        more.addAll(flags);
        return new Position(cluster, home, floor, numbers, reported, more);
    }

    /** The position after messages with these numbers, by origin. */
    public Position after(Map<String, Long> received) {
        Map<String, Long> merged = new HashMap<>(numbers);
        received.forEach((origin, number) -> merged.merge(origin, number, Math::max));
        return new Position(cluster, home, floor, merged, reported, flags);
    }

    /** Whether a message comes after this position. */
    public boolean precedes(Envelope message) {
        return message.number() > of(message.source());
    }

    /** Whether a message that a session holds at this position may follow others that it still hopes to read from the log. */
    public boolean mayLackEarlier(Envelope held) {
        return is(Flag.INCOMPLETE) && !reported.containsKey(held.source());
    }

    private long of(String origin) {
        return numbers.getOrDefault(origin, floor);
    }

    /** The position after what this one or another has passed. */
    public Position joined(Position other) {
        Map<String, Long> merged = new HashMap<>();
        Stream.concat(numbers.keySet().stream(), other.numbers.keySet().stream())
                .forEach(origin -> merged.put(origin, Math.max(of(origin), other.of(origin))));
        Map<String, Long> allReported = new HashMap<>(other.reported);
        allReported.putAll(reported);
        return new Position(cluster, home, Math.max(floor, other.floor), merged, allReported, flags);
    }

    /** The position from which the messages with these numbers, by origin, come again. */
    public Position before(Map<String, Long> wanted) {
        Map<String, Long> merged = new HashMap<>(numbers);
        wanted.forEach(
                (origin, number) -> merged.put(origin, Math.min(number - 1, numbers.getOrDefault(origin, floor))));
        return new Position(cluster, home, floor, merged, reported, flags);
    }

    /** The position with at most this many origins. The floor replaces the oldest ones, which repeats no message but may skip some. */
    public Position limitedTo(int origins) {
        if (numbers.size() + reported.size() <= origins) {
            return this;
        }
        long cut = numbers.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(origins)
                .findFirst()
                .orElse(0L);
        Map<String, Long> newest = new HashMap<>(numbers);
        newest.values().removeIf(number -> number <= cut);
        return new Position(cluster, home, Math.max(floor, cut), newest, Map.of(), flags).with(Flag.INEXACT);
    }

    /** The text for clients, in the alphabet of Base64 for URLs. An origin takes 34 characters. */
    public String text() {
        byte[] bytes = new byte[(2 + numbers.size() + reported.size()) * MAX_ENTRY_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        int bits = 0;
        for (Flag flag : flags) {
            bits |= flag.bit;
        }
        out.put((byte) FORMAT).put((byte) bits).putInt(cluster).putLong(floor);
        putOrigin(out, home);
        putEntries(out, numbers);
        putEntries(out, reported);
        out.putInt(checksum(bytes, out.position()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(bytes, out.position()));
    }

    /**
     * Parses the text of a position.
     *
     * @throws IllegalArgumentException with a text for the client
     */
    public static Position parse(String text) {
        if (text.length() > MAX_TEXT_LENGTH) {
            throw new IllegalArgumentException("position has " + text.length() + " characters; at most "
                    + MAX_TEXT_LENGTH + " are allowed" + REMEDY);
        }
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text);
            ByteBuffer in = ByteBuffer.wrap(bytes);
            require(in.get() == FORMAT);
            int bits = in.get();
            Set<Flag> flags = EnumSet.allOf(Flag.class);
            flags.removeIf(flag -> (bits & flag.bit) == 0);
            int cluster = in.getInt();
            long floor = in.getLong();
            Position position = new Position(cluster, origin(in), floor, entries(in), entries(in), flags);
            require(floor >= 0 && checksum(bytes, in.position()) == in.getInt() && !in.hasRemaining());
            return position;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "position of " + text.length() + " characters is damaged, or was not made by a daemon" + REMEDY, e);
        }
    }

    private static void putEntries(ByteBuffer out, Map<String, Long> entries) {
        out.putShort((short) entries.size());
        entries.forEach((origin, number) -> {
            putOrigin(out, origin);
            out.putLong(number);
        });
    }

    private static Map<String, Long> entries(ByteBuffer in) {
        int count = in.getShort();
        require(count >= 0 && count <= MAX_ORIGINS);
        Map<String, Long> entries = new HashMap<>();
        for (int i = 0; i < count; i++) {
            String origin = origin(in);
            long number = in.getLong();
            require(number >= 0);
            entries.put(origin, number);
        }
        return entries;
    }

    /** Writes 0 and the bits of a UUID, or the length and the bytes of another id. */
    private static void putOrigin(ByteBuffer out, String origin) {
        if (isUuid(origin)) {
            UUID id = UUID.fromString(origin);
            out.put((byte) 0).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        } else {
            byte[] bytes = origin.getBytes(StandardCharsets.UTF_8);
            out.put((byte) bytes.length).put(bytes);
        }
    }

    private static boolean isUuid(String text) {
        boolean matches = text.length() == UUID_LENGTH;
        for (int i = 0; matches && i < UUID_LENGTH; i++) {
            char c = text.charAt(i);
            matches = (i == 8 || i == 13 || i == 18 || i == 23)
                    ? c == '-'
                    : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
        }
        return matches;
    }

    private static String origin(ByteBuffer in) {
        byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        return bytes.length == 0
                ? new UUID(in.getLong(), in.getLong()).toString()
                : new NodeId(new String(bytes, StandardCharsets.UTF_8)).value();
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32 crc = new CRC32();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
