package example;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Receipt;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import java.util.concurrent.CountDownLatch;

public class Orders {
    public static void main(String[] args) throws InterruptedException {
        CountDownLatch received = new CountDownLatch(2);
        try (NexusdClient client = NexusdClient.connect(args.length > 0 ? args[0] : "localhost:5672")) {
            Subscription orders = client.subscribe(Subscribe.to("orders/#"), message -> {
                System.out.println(message.topic() + ": " + message.text());
                received.countDown();
            });
            Receipt receipt = client.publish("orders/1", "hello");
            System.out.println("receivers: " + receipt.receivers());
            client.publishAsync(Message.of("orders/2", "again").header("priority", "high"));
            received.await();
            orders.close();
        }
    }
}
