package io.nexusd.bridge.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WindowTest {
    private final ManualThread thread = new ManualThread();

    @Test
    void shouldLetDeliveriesWaitWhileItIsFull() {
        Window window = new Window(thread, 2, 100);
        List<String> delivered = new ArrayList<>();
        window.execute(() -> {
            delivered.add("first");
            window.take(10);
            window.take(90);
        });
        window.execute(() -> delivered.add("second"));
        thread.work();
        assertThat(delivered).containsExactly("first");
        window.release(0);
        thread.work();
        assertThat(delivered).as("there is no room for bytes").containsExactly("first");
        window.take(0);
        window.release(1);
        thread.work();
        assertThat(delivered).containsExactly("first", "second");
    }
}
