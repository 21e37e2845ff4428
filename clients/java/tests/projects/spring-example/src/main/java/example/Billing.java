package example;

import io.nexusd.spring.NexusdListener;
import io.nexusd.spring.NexusdTemplate;
import org.springframework.stereotype.Component;

@Component
class Billing {
    record Order(int orderId, int apples) {}

    record Invoice(int orderId, int cents) {}

    private final NexusdTemplate nexusd;

    Billing(NexusdTemplate nexusd) {
        this.nexusd = nexusd;
    }

    @NexusdListener(value = "orders/#", group = "billing", acknowledged = true, deadLetterTopic = "failed/orders")
    void bill(Order order) {
        nexusd.publish("invoices", new Invoice(order.orderId(), order.apples() * 40));
    }
}
