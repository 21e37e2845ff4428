package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Subscribe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;

/**
 * Stands in for a service of {@code examples/shop}, whose images a test cannot build, with its topics and options. The service
 * {@code ledger} prints which orders were confirmed, billed, shown and reminded, because the logs of the others end with their pods.
 */
public final class Shop {
    private static final int LEDGER_PORT = 7000;
    private static final int CUSTOMERS = 20;

    private Shop() {}

    public static void main(String[] args) throws Exception {
        if (args[0].equals("ledger")) {
            keepLedger();
        }
        NexusdClient client = NexusdClient.builder("localhost:5672")
                .replyTopic("replies/shop")
                .connect();
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        switch (args[0]) {
            case "orders" -> placeOrders(client);
            case "pricing" ->
                client.respond(Subscribe.to("prices/quote").group("pricing"), request -> request.reply("120"));
            case "billing" ->
                client.subscribe(
                        Subscribe.to("orders/placed")
                                .group("billing")
                                .acknowledged()
                                .concurrency(4),
                        job -> {
                            client.publish(Message.of("reminders/due", job.text())
                                    .delay(Duration.ofSeconds(5))
                                    .dedupId(job.text()));
                            client.publish("invoices/" + job.text(), "120");
                            report("billed " + job.text());
                        });
            case "display" -> {
                client.subscribe(
                        Subscribe.to("invoices/+"),
                        invoice -> report("shown " + invoice.topic().substring("invoices/".length())));
                client.subscribe(
                        Subscribe.to("reminders/due").group("reminders").acknowledged(),
                        job -> report("reminded " + job.text()));
            }
            default -> throw new IllegalArgumentException(args[0] + " is no service of the shop");
        }
        Thread.currentThread().join();
    }

    private static void placeOrders(NexusdClient client) throws IOException, InterruptedException {
        for (int order = 0; ; order++) {
            String id = UUID.randomUUID().toString();
            try {
                client.request(Message.of("prices/quote", "milk"), Duration.ofSeconds(5));
                client.publish(Message.of("orders/placed", id).dedupId(id).orderKey("c" + order % CUSTOMERS));
                report("confirmed " + id);
            } catch (NexusdException e) {
                report("failed " + e.getMessage());
            }
            Thread.sleep(50);
        }
    }

    /** Returns when the ledger has the line. */
    private static void report(String line) throws IOException {
        try (Socket ledger = new Socket(InetAddress.getAllByName("ledger")[0], LEDGER_PORT)) {
            ledger.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
            ledger.shutdownOutput();
            ledger.getInputStream().readAllBytes();
        }
    }

    private static void keepLedger() throws IOException {
        try (ServerSocket server = new ServerSocket(LEDGER_PORT)) {
            while (true) {
                try (Socket service = server.accept()) {
                    service.setSoTimeout(30_000);
                    System.out.println(new String(service.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
                } catch (IOException e) {
                    System.out.println("a service has ended during its report: " + e);
                }
            }
        }
    }
}
