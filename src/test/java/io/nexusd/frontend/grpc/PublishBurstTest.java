package io.nexusd.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.frontend.PublishRules;
import org.junit.jupiter.api.Test;

class PublishBurstTest {
    @Test
    void shouldNotCountTheHeadersOfARefusedRequest() {
        PublishBurst burst = new PublishBurst(false);

        assertThat(burst.admits(PublishRules.MAX_HEADERS - 1)).isTrue();
        assertThat(burst.admits(2)).isFalse();
        assertThat(burst.admits(1)).isTrue();
        assertThat(burst.admits(1)).isFalse();
        assertThat(burst.admits(0)).isTrue();
    }
}
