package example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nexusd.client.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The second class with the same context. */
class TraceTest extends WithMesh {
    @Test
    void shouldContinueTheTraceOfAnOrder() throws Exception {
        String trace = "00-" + "ab".repeat(16) + "-";
        CompletableFuture<String> parent = new CompletableFuture<>();
        MESH.client(0).subscribe("invoices", message -> parent.complete(String.valueOf(message.header("traceparent"))));
        MESH.client(0).publish(Message.of("orders/1", "{}").header("traceparent", trace + "cd".repeat(8) + "-01"));
        assertTrue(parent.get(1, TimeUnit.MINUTES).startsWith(trace), parent.get());
    }
}
