package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BillingTest extends WithMesh {
    @Test
    void shouldBillAnOrder() throws Exception {
        CompletableFuture<String> invoice = new CompletableFuture<>();
        MESH.client(0).subscribe("invoices", message -> invoice.complete(message.text()));
        MESH.client(0).publish("orders/1", "{\"orderId\": 1, \"apples\": 2}");
        assertEquals("{\"orderId\":1,\"cents\":80}", invoice.get(1, TimeUnit.MINUTES));
    }
}
