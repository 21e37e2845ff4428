package io.nexusd.core.session.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueueMemoryTest {
    @Test
    void shouldLeaveAQueueWhatOthersDoNotHoldAndAtLeastAnEqualPart() {
        QueueMemory shared = new QueueMemory();
        shared.setAllowance(8_000_000);
        shared.countHolder(2);
        shared.charge(7_000_000);

        assertThat(shared.byteShare(6_900_000)).isEqualTo(6_900_000);
        assertThat(shared.byteShare(100_000)).isEqualTo(3_500_000);
    }
}
