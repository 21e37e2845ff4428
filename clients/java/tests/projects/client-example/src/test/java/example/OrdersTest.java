package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.junit.NexusdExtension;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
    @RegisterExtension
    static final NexusdExtension MESH = NexusdExtension.nodes(2);

    @Test
    void shouldReceiveOrdersAfterALinkWasCut() throws InterruptedException {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        NexusdClient subscriber = MESH.client(0);
        NexusdClient publisher = MESH.client(1);
        subscriber.subscribe(
                Subscribe.to("orders/#").awaitInterest(Duration.ofSeconds(30)), message -> received.add(message.text()));

        publisher.publish("orders/1", "hello");
        assertEquals("hello", received.take());

        MESH.cut(0, 1);
        MESH.heal();
        publisher.publish("orders/2", "again");
        assertEquals("again", received.take());
    }
}
