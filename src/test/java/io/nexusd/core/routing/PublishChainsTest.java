package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublishChainsTest {
    private final PublishChains chains = new PublishChains();

    private Stream<Boolean> admit(String chain, int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> chains.admit("chain/" + chain + "/" + number));
    }

    @Test
    void shouldAdmitPublishesInOrderAndTheirRepetitions() {
        assertThat(admit("a", 0, 1, 2, 1, 2, 3)).containsOnly(true);
    }

    @Test
    void shouldStopAtAPublishThatHasNotArrived() {
        assertThat(admit("a", 0, 2, 3)).containsExactly(true, false, false);
        assertThat(admit("begun elsewhere", 7, 8)).containsOnly(false);
    }

    @Test
    void shouldStopOnlyItsChainAtARefusal() {
        assertThat(admit("a", 0, 1, 2)).containsOnly(true);
        chains.onRefused("chain/a/1");
        chains.onRefused("chain/a/2");
        assertThat(admit("a", 0, 1, 2, 3)).containsExactly(true, false, false, false);
        assertThat(admit("b", 0, 1)).containsOnly(true);
    }

    @Test
    void shouldStopAChainThatItHasForgotten() {
        chains.admit("chain/a/0");
        IntStream.range(0, PublishChains.MAX_CHAINS).forEach(other -> chains.admit("chain/" + other + "/0"));
        assertThat(admit("a", 1)).containsOnly(false);
    }

    @Test
    void shouldAdmitOtherIds() {
        for (String id : new String[] {"", "a/5", "chain/", "chain/a/x", "chain/a/-1"}) {
            chains.onRefused(id);
            assertThat(chains.admit(id)).as(id).isTrue();
        }
    }
}
