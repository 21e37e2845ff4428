package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32;

/** A position is refused with a remedy, or means the same when it is written again. Inputs get a valid checksum, which any client can compute. */
class PositionFuzzTest extends FuzzTarget {
    @Override
    protected List<byte[]> seeds() {
        String origin = new UUID(1, 2).toString();
        Position position = new Position(
                7, origin, 5, Map.of(origin, 9L, "other", 6L), Map.of("lost", 3L), Set.of(Position.Flag.MESHED));
        byte[] bytes = Base64.getUrlDecoder().decode(position.text());
        return List.of(Arrays.copyOf(bytes, bytes.length - Integer.BYTES));
    }

    @Override
    protected void check(byte[] input) {
        CRC32 checksum = new CRC32();
        checksum.update(input);
        byte[] bytes = ByteBuffer.allocate(input.length + Integer.BYTES)
                .put(input)
                .putInt((int) checksum.getValue())
                .array();
        Position position;
        try {
            position = Position.parse(Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("resume without it");
            return;
        }
        assertThat(Position.parse(position.text())).isEqualTo(position);
        assertThat(Position.parse(position.limitedTo(1).text()).numbers()).hasSizeLessThan(2);
    }
}
