package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.client.Message;
import io.nexusd.client.Receipt;
import io.nexusd.codec.Amounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes a message once or several times. */
@Command(
        name = "PUBLISH",
        aliases = "PUB",
        description = "Publishes a message and prints its id and the number of its receivers.")
final class Publish extends Subcommand {
    /** Above the time after which the daemon answers in any case. */
    private static final int WAIT_TIMEOUT_MS = 15_000;

    private static final Duration AWAIT_DELIVERY = Duration.ofSeconds(5);

    private static final Map<Receipt.Outcome, String> OUTCOMES = Map.of(
            Receipt.Outcome.DELIVERED, "delivered",
            Receipt.Outcome.DROPPED, "dropped",
            Receipt.Outcome.UNREACHABLE, "unreachable",
            Receipt.Outcome.TIMED_OUT, "timed out");

    @Parameters(index = "0", paramLabel = "topic", description = "The topic, without wildcards.")
    private String topic;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "payload|-",
            description = "The payload; several words are joined by spaces. A single - reads standard input.")
    private List<String> payload;

    @Option(
            names = "--retain",
            description = "Retain the message for later subscribers; an empty payload clears the retained message.")
    private boolean retain;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = Amounts.Millis.class,
            description = "Lifetime: " + Amounts.TIME + " Default: that of the daemon.")
    private long ttlMs;

    @Option(names = "--header", paramLabel = "k=v", description = "A header; can be repeated.")
    private Map<String, String> headers = Map.of();

    @Option(
            names = {"--content-type", "--type"},
            paramLabel = "T",
            defaultValue = "",
            description = "Media type of the payload.")
    private String contentType;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of times to publish the message. Default: 1.")
    private long count;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Amounts.Millis.class,
            description = "Pause between two messages: " + Amounts.TIME)
    private long intervalMs;

    @Option(
            names = "--wait",
            description = "Wait until every subscriber has the message, up to 5 seconds, and show the nodes.")
    private boolean wait;

    @Mixin
    private JobFlags job;

    private volatile boolean interrupted;

    @Override
    void run() {
        atLeast("--count", count, 1);
        atLeast("--interval", intervalMs, 0);
        if (ttlMs < 0) {
            // With the exit code of a message that the daemon refuses.
            throw new CliException(
                    CliException.REJECTED, "--ttl is " + ttlMs + "; it must be 0 (the default of the daemon) or more");
        }
        Message message = message();
        Thread publishing = Thread.currentThread();
        interrupted = false;
        context().onInterrupt(() -> {
            interrupted = true;
            publishing.interrupt();
        });
        long confirmed = 0;
        try {
            for (; confirmed < count && !interrupted && pause(confirmed); confirmed++) {
                publish(message, confirmed == 0);
            }
        } catch (CliException e) {
            if (!interrupted) {
                throw e;
            }
        } finally {
            context().onInterrupt(null);
            // Clear the flag, so that it does not interrupt the next command.
            interrupted |= Thread.interrupted();
        }
        if (confirmed == 0) {
            throw new CliException(
                    CliException.FAILED, "interrupted before a message was confirmed; it may have been published");
        }
    }

    private void publish(Message message, boolean first) {
        Receipt receipt =
                context().publish(message, wait ? WAIT_TIMEOUT_MS : context().timeoutMs());
        if (!receipt.missedGroups().isEmpty()) {
            output().note("warning: no room in the group " + Text.safe(Text.names(receipt.missedGroups()))
                    + "; with --require-job such a publish fails");
        }
        if (wait) {
            showNodes(receipt);
            return;
        }
        if (job.isTracked() && !output().isJson()) {
            // A script passes the id on to JOBS WAIT.
            if (receipt.isDuplicate()) {
                output().note("duplicate; no new job was made");
            }
            output().line(receipt.messageId());
            output().flush();
            return;
        }
        // Further columns are added only if needed, since scripts rely on the first three.
        List<String> columns = new ArrayList<>(List.of("id", "receivers", "dropped"));
        List<Object> cells = new ArrayList<>(List.of(receipt.messageId(), receipt.receivers(), receipt.dropped()));
        if (receipt.waiting() > 0) {
            columns.add("waiting");
            cells.add(receipt.waiting());
        }
        if (receipt.copies() > 0 || receipt.isDuplicate()) {
            columns.add("copies");
            cells.add(receipt.copies());
        }
        if (job.hasDedupId() || receipt.isDuplicate()) {
            columns.add("duplicate");
            cells.add(receipt.isDuplicate());
        }
        if (receipt.copies() > 0) {
            columns.add("disks");
            cells.add(receipt.disks());
        }
        Table row = new Table(columns.toArray(String[]::new)).row(cells.toArray());
        if (first || output().isJson()) {
            output().table(row);
        } else {
            // Without the header; the columns line up because all ids have the same length.
            List<String> lines = row.lines(0, false);
            output().line(lines.get(1));
        }
        output().flush();
    }

    private void showNodes(Receipt receipt) {
        if (receipt.isDuplicate()) {
            output().note("duplicate of " + receipt.messageId() + "; no new job was made");
        }
        boolean isJob = receipt.copies() > 0;
        Table table = isJob
                ? new Table("id", "node", "outcome", "subscribers", "dropped", "copies", "disks")
                : new Table("id", "node", "outcome", "subscribers", "dropped");
        for (Receipt.Node node : receipt.nodes()) {
            Object[] cells = {
                receipt.messageId(),
                node.name().isEmpty() ? node.id() : node.name(),
                Cell.state(OUTCOMES.get(node.outcome())),
                node.subscribers(),
                node.dropped(),
                receipt.copies(),
                receipt.disks()
            };
            table.row(isJob ? cells : Arrays.copyOf(cells, cells.length - 2));
        }
        output().table(table);
        output().flush();
        if (!receipt.nodes().isEmpty() && !receipt.isDelivered()) {
            throw new CliException(CliException.REJECTED, "not every subscriber has the message");
        }
    }

    private boolean pause(long sent) {
        try {
            if (sent > 0 && intervalMs > 0) {
                Thread.sleep(intervalMs);
            }
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    private Message message() {
        Message message = Message.of(topic, payload()).contentType(contentType).headers(headers);
        if (retain) {
            message = message.retained();
        }
        message = job.applyTo(message);
        if (ttlMs != 0) {
            message = message.expiresAfter(Duration.ofMillis(ttlMs));
        }
        return wait ? message.awaitDelivery(AWAIT_DELIVERY) : message;
    }

    private byte[] payload() {
        try {
            String text = String.join(" ", payload);
            return text.equals("-") && !isAfterEndOfOptions()
                    ? context().in().readAllBytes()
                    : text.getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new CliException(CliException.FAILED, "standard input cannot be read: " + e.getMessage());
        }
    }

    /** True after {@code --}, where a single dash is a payload. */
    private boolean isAfterEndOfOptions() {
        return arguments().contains("--");
    }
}
