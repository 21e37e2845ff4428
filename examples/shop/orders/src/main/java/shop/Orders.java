package shop;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Receipt;
import io.nexusd.client.ResponderFailedException;
import io.nexusd.spring.NexusdTemplate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Takes orders over HTTP. It asks for the price with a request, and leaves the invoice to a job. */
@SpringBootApplication
@RestController
public class Orders {
    private static final Duration PRICE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration KEEP = Duration.ofDays(1);

    record Cart(String item, int quantity, String customer) {}

    record Order(String id, String item, int quantity, long cents) {}

    /** With two copies, the order is billed even if one node is killed now. Any node has the state of the job. */
    record Confirmation(Order order, String job, int copies, boolean duplicate) {}

    private final NexusdClient client;
    private final NexusdTemplate nexusd;

    Orders(NexusdClient client, NexusdTemplate nexusd) {
        this.client = client;
        this.nexusd = nexusd;
    }

    public static void main(String[] args) {
        SpringApplication.run(Orders.class, args);
    }

    @PostMapping("/orders")
    @ResponseStatus(HttpStatus.ACCEPTED)
    Confirmation place(@RequestBody Cart cart, @RequestHeader("Idempotency-Key") Optional<String> key) {
        String cents = client.request(nexusd.message("prices/quote", cart), PRICE_TIMEOUT).text();
        String customer = Objects.requireNonNullElse(cart.customer(), "guest");
        // A repeated request gets the same id, and so places no second order.
        String id = key.map(text -> UUID.nameUUIDFromBytes((customer + "\n" + text).getBytes(StandardCharsets.UTF_8)))
                .orElseGet(UUID::randomUUID)
                .toString();
        Order order = new Order(id, cart.item(), cart.quantity(), Long.parseLong(cents));
        Receipt receipt = nexusd.publishJob("orders/placed", order,
                job -> job.dedupId(id).orderKey(customer).keep(KEEP));
        return new Confirmation(order, receipt.messageId(), receipt.copies(), receipt.isDuplicate());
    }

    @ExceptionHandler
    ProblemDetail notForSale(ResponderFailedException failure) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.UNPROCESSABLE_CONTENT, failure.error());
    }

    @ExceptionHandler
    ProblemDetail unavailable(NexusdException failure) {
        // An unconfirmed order may have been placed, so it is safe to repeat only with an Idempotency-Key.
        boolean isInDoubt = failure.reason() == NexusdException.Reason.UNCONFIRMED;
        HttpStatus status = isInDoubt ? HttpStatus.BAD_GATEWAY : HttpStatus.SERVICE_UNAVAILABLE;
        return ProblemDetail.forStatusAndDetail(status, failure.getMessage());
    }
}
