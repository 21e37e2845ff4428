package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PlantedFaultTest {
    @ParameterizedTest
    @EnumSource
    void shouldMatchOnePlaceInTheSource(PlantedFault fault) {
        assertThatCode(fault::source).doesNotThrowAnyException();
    }
}
