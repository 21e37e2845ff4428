package shop;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Receipt;
import io.nexusd.client.ResponderFailedException;
import io.nexusd.spring.NexusdTemplate;
import java.time.Duration;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Takes orders over HTTP. It asks for the price with a request, and leaves the invoice to a job. */
@SpringBootApplication
@RestController
public class Orders {
    private static final Duration PRICE_TIMEOUT = Duration.ofSeconds(5);

    record Cart(String item, int quantity) {}

    record Order(String id, String item, int quantity, long cents) {}

    /** With two copies, the order is billed even if one node is killed now. */
    record Confirmation(Order order, int copies) {}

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
    Confirmation place(@RequestBody Cart cart) {
        String cents = client.request(nexusd.message("prices/quote", cart), PRICE_TIMEOUT).text();
        Order order = new Order(UUID.randomUUID().toString(), cart.item(), cart.quantity(), Long.parseLong(cents));
        Receipt receipt = nexusd.publishJob("orders/placed", order);
        return new Confirmation(order, receipt.copies());
    }

    @ExceptionHandler
    ProblemDetail notForSale(ResponderFailedException failure) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.UNPROCESSABLE_ENTITY, failure.error());
    }

    @ExceptionHandler
    ProblemDetail unavailable(NexusdException failure) {
        // An unconfirmed order may have been placed, so the customer must not simply repeat it.
        boolean isInDoubt = failure.reason() == NexusdException.Reason.UNCONFIRMED;
        HttpStatus status = isInDoubt ? HttpStatus.BAD_GATEWAY : HttpStatus.SERVICE_UNAVAILABLE;
        return ProblemDetail.forStatusAndDetail(status, failure.getMessage());
    }
}
