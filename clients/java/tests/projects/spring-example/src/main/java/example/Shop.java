package example;

import io.nexusd.client.Codec;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.spring.NexusdListener;
import io.nexusd.spring.NexusdTemplate;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

@SpringBootApplication
public class Shop {
    private final CountDownLatch closing = new CountDownLatch(1);
    private final NexusdTemplate nexusd;

    Shop(NexusdTemplate nexusd) {
        this.nexusd = nexusd;
    }

    public static void main(String[] args) throws Exception {
        SpringApplication.run(Shop.class, args);
        Codec<Billing.Order> codec = Codec.json(Billing.Order.class);
        System.out.println("started " + codec.decode(codec.encode(new Billing.Order(1, 2))));
    }

    @NexusdListener(value = "${shop.topic:carts}", acknowledged = true, maxDeliveries = 2, deadLetterTopic = "dead")
    void count(List<Billing.Order> orders, ReceivedMessage message) {
        System.out.println(message.topic() + " " + orders.get(0).apples());
    }

    @NexusdListener(value = "slow", acknowledged = true, concurrency = 2)
    void outlastTheSignal(byte[] payload) throws InterruptedException {
        System.out.println("begun");
        closing.await();
        Thread.sleep(1000);
        nexusd.publish("finished", payload);
        System.out.println("finished");
    }

    @NexusdListener(value = "late", acknowledged = true, ackTimeout = "${shop.limit:200ms}", maxDeliveries = 1, deadLetterTopic = "dead")
    void outlastTheTimeLimit() throws InterruptedException {
        closing.await();
    }

    @NexusdListener(value = "kept", durable = "shop")
    void keep() {}

    @NexusdListener(value = "backlog", group = "shop")
    void catchUp() throws InterruptedException {
        closing.await();
        Thread.sleep(20);
        System.out.println("caught up");
    }

    @Bean
    SmartLifecycle database() {
        return new SmartLifecycle() {
            private volatile boolean isRunning;

            @Override
            public void start() {
                isRunning = true;
            }

            @Override
            public void stop() {
                System.out.println("database stopped");
                isRunning = false;
            }

            @Override
            public boolean isRunning() {
                return isRunning;
            }
        };
    }

    @EventListener(ContextClosedEvent.class)
    void onClosing() {
        closing.countDown();
    }

    @NexusdListener({"invoices", "dead", "failed/orders"})
    void print(ReceivedMessage message, String text) {
        System.out.println(message.topic() + " " + text);
    }
}
