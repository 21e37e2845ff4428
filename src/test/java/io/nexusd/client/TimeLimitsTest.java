package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Field;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The thread of the test is that of a handler. */
class TimeLimitsTest {
    private final ClientLoop loop = new ClientLoop();

    @AfterEach
    void stop() {
        loop.close();
    }

    private TimeLimits.Timeout timeoutAfter(Duration age, Subscribe options) {
        ReceivedMessage job = ReceivedMessage.of(Message.of("t", ""));
        new TimeLimits(options, loop, new Deliveries(1, false, true, new ClientCounters())).started(job);
        assertThatThrownBy(() -> {
                    Field start = TimeLimits.Run.class.getDeclaredField("startMs");
                    start.setAccessible(true);
                    synchronized (job.run()) {
                        start.setLong(job.run(), start.getLong(job.run()) - age.toMillis());
                    }
                    Thread.sleep(Duration.ofMinutes(2).toMillis());
                })
                .isInstanceOf(InterruptedException.class);
        return job.run().leave();
    }

    @Test
    void shouldGiveUpAJobAfterAnHourByDefault() {
        TimeLimits.Timeout timeout =
                timeoutAfter(Duration.ofHours(1), Subscribe.to("t").acknowledged());

        assertThat(timeout.givesUp()).isTrue();
        assertThat(timeout.reason()).contains("default time limit of PT1H", "timeLimit");
    }

    @Test
    void shouldRetryAJobAfterALimitThatWasSet() {
        Duration limit = Duration.ofHours(2);
        TimeLimits.Timeout timeout =
                timeoutAfter(limit, Subscribe.to("t").acknowledged().timeLimit(limit));

        assertThat(timeout.givesUp()).isFalse();
        assertThat(timeout.reason()).contains("its time limit of PT2H");
    }
}
