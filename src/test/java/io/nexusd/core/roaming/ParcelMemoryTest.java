package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.SessionEpochs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ParcelMemoryTest {
    private static final int PAYLOAD_BYTES = 100_000;

    private final ParcelMemory memory = new ParcelMemory();
    private final Envelope message = new Envelope(
            "id", "t", Bytes.wrap(new byte[PAYLOAD_BYTES]), "", 1, "n", false, "", 0, Map.of(), Envelope.NEVER);

    private Parcel parcel(String key) {
        return new Parcel(SessionEpochs.of(key, "", 1), Bytes.EMPTY, List.of(message));
    }

    @Test
    void shouldCountASharedMessageOnceUntilItsLastParcelHasGone() {
        Parcel first = parcel("a");
        Parcel second = parcel("b");
        memory.add(first);
        memory.add(first);
        memory.add(second);
        assertThat(memory.bytes()).isBetween((long) PAYLOAD_BYTES, 2L * PAYLOAD_BYTES);

        memory.remove(first);
        memory.remove(first);
        assertThat(memory.bytes()).isGreaterThan(PAYLOAD_BYTES);

        memory.remove(second);
        assertThat(memory.bytes()).isZero();
    }
}
