package io.nexusd.fuzz;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A parser with a property that holds for any bytes. As a test it runs the inputs that campaigns have found, and seeded changes of valid
 * inputs. {@code scripts/nexusd-fuzz} runs a campaign for each subclass.
 */
public abstract class FuzzTarget {
    private static final int ROUNDS = 2_000;
    private static final long SEED = Long.getLong("nexusd.seed", 1);

    /** Returns valid inputs. */
    protected abstract List<byte[]> seeds() throws Exception;

    /** Parses an input, and throws if the property does not hold. */
    protected abstract void check(byte[] input) throws Exception;

    @Test
    void shouldHoldForKnownInputs() throws Exception {
        for (byte[] input : corpus()) {
            checkAndReport(input);
        }
    }

    @Test
    void shouldHoldForChangedInputs() throws Exception {
        List<byte[]> corpus = corpus();
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] input = corpus.get(random.nextInt(corpus.size()));
            for (int changes = random.nextInt(3); changes >= 0 && input.length > 0; changes--) {
                input = changed(input, corpus.get(random.nextInt(corpus.size())), random);
            }
            checkAndReport(input);
        }
    }

    /** Returns the valid inputs, and the findings: the lines of a resource, in hexadecimal. */
    final List<byte[]> corpus() throws Exception {
        List<byte[]> inputs = new ArrayList<>(seeds());
        try (InputStream findings =
                FuzzTarget.class.getResourceAsStream("/fuzz/" + getClass().getSimpleName() + ".hex")) {
            if (findings != null) {
                new String(findings.readAllBytes(), StandardCharsets.US_ASCII)
                        .lines()
                        .map(HexFormat.of()::parseHex)
                        .forEach(inputs::add);
            }
        }
        return inputs;
    }

    protected static List<byte[]> utf8(String... texts) {
        return Stream.of(texts)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private void checkAndReport(byte[] input) {
        try {
            check(input);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + SEED + ", input " + HexFormat.of().formatHex(input), e);
        }
    }

    private static byte[] changed(byte[] input, byte[] other, Random random) {
        int at = random.nextInt(input.length);
        byte[] changed = input.clone();
        switch (random.nextInt(4)) {
            case 0 -> changed[at] = (byte) random.nextInt(256);
            case 1 -> changed[at] = (byte) (input[at] ^ (1 << random.nextInt(8)));
            case 2 -> changed = Arrays.copyOf(input, at);
            default ->
                changed = ByteBuffer.allocate(input.length + other.length)
                        .put(input)
                        .put(other)
                        .array();
        }
        return changed;
    }
}
