package io.nexusd.mesh.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.IpAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MulticastInterfaceTest {
    private static final MulticastInterface LO = new MulticastInterface("lo", 1, "127.0.0.1", true);
    private static final MulticastInterface ETH = new MulticastInterface("eth0", 2, "10.0.0.1", false);
    private static final MulticastInterface WLAN = new MulticastInterface("wlan0", 3, "10.0.1.1", false);

    @Test
    void shouldUseAllInterfacesExceptLoopback() {
        assertThat(MulticastInterface.choose(List.of(LO, ETH, WLAN), "auto")).containsExactly(ETH, WLAN);
    }

    @Test
    void shouldUseLoopbackIfThereIsNoOtherInterface() {
        assertThat(MulticastInterface.choose(List.of(LO), "auto")).containsExactly(LO);
    }

    @Test
    void shouldPreferAddressesThatOtherHostsReach() {
        List<IpAddress> all = Stream.of("fe80::1%eth0", "10.0.0.1", "fd00::1", "fd00::2")
                .map(text -> IpAddress.parse(text).orElseThrow())
                .toList();
        assertThat(MulticastInterface.best(all, false)).map(IpAddress::toString).contains("10.0.0.1");
        assertThat(MulticastInterface.best(all, true)).map(IpAddress::toString).contains("fd00::1");
        assertThat(MulticastInterface.best(all.subList(0, 1), true))
                .map(IpAddress::toString)
                .as("without the zone")
                .contains("fe80::1");
        assertThat(MulticastInterface.best(all.subList(2, 3), false)).isEmpty();
    }

    @Test
    void shouldUseOnlyTheConfiguredInterface() {
        assertThat(MulticastInterface.choose(List.of(LO, ETH, WLAN), "wlan0")).containsExactly(WLAN);
        assertThat(MulticastInterface.choose(List.of(LO, ETH), "wlan0")).isEmpty();
    }
}
