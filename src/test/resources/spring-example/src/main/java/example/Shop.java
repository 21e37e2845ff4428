package example;

import io.nexusd.client.Codec;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.spring.NexusdListener;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class Shop {
    public static void main(String[] args) throws Exception {
        SpringApplication.run(Shop.class, args);
        Codec<Billing.Order> codec = Codec.json(Billing.Order.class);
        System.out.println("started " + codec.decode(codec.encode(new Billing.Order(1, 2))));
    }

    @NexusdListener(value = "${shop.topic:carts}", acknowledged = true, maxDeliveries = 2, deadLetterTopic = "dead")
    void count(List<Billing.Order> orders, ReceivedMessage message) {
        System.out.println(message.topic() + " " + orders.get(0).apples());
    }

    @NexusdListener({"invoices", "dead"})
    void print(ReceivedMessage message, String text) {
        System.out.println(message.topic() + " " + text);
    }
}
