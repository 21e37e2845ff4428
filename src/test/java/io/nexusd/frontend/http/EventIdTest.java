package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EventIdTest {
    @Test
    void shouldReadWhatItWrites() {
        for (String position : new String[] {"", "AQ-_09"}) {
            EventId id = new EventId("sub-a/b", position);

            assertThat(EventId.parse(id.toString())).isEqualTo(id);
        }
    }

    @Test
    void shouldReadTheIdsOfTheLastRelease() {
        assertThat(EventId.parse("billing/mxztzc6p.7/a%0Ab%00AQ")).isEqualTo(new EventId("billing", "AQ"));
        assertThat(EventId.parse("billing/s.7/%zz")).isEqualTo(new EventId("billing", ""));
    }
}
