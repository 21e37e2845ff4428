package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionRefusedTest {
    @ParameterizedTest
    @ValueSource(strings = {"Connection refused", "Verbindungsaufbau abgelehnt"})
    void shouldRecognizeARefusalInAnyLanguage(String text) {
        ConnectException refusal = new ConnectException(text);

        assertThat(ConnectionRefused.classify(refusal, 1))
                .isInstanceOf(ConnectionRefused.class)
                .hasMessage(text);
        assertThat(ConnectionRefused.classify(new IOException("TLS failed", refusal), 1))
                .isInstanceOf(ConnectionRefused.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Connection timed out",
                "Die Wartezeit f\u00fcr die Verbindung ist abgelaufen",
                "connection refused"
            })
    void shouldTakeNoOtherFailureForARefusal(String text) {
        for (Throwable failure :
                List.of(new ConnectTimeoutException(text), new NoRouteToHostException(text), new IOException(text))) {
            assertThat(ConnectionRefused.classify(failure, 100)).isSameAs(failure);
        }
        ConnectException timeoutOfTheKernel = new ConnectException(text);
        assertThat(ConnectionRefused.classify(timeoutOfTheKernel, 3_000)).isSameAs(timeoutOfTheKernel);
    }
}
