package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.AnsiStyle;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Text;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Presence;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.RetainedChange;
import io.nexusd.client.RetainedMap;
import io.nexusd.codec.Amounts;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read or watch retained messages as an application does, or hold a present value. */
final class State {
    private State() {}

    /** Shows the retained message of a topic. */
    @Command(name = "GET", description = "Prints the retained message of a topic. The exit code is 1 if there is none.")
    static final class Get extends Subcommand {
        @Parameters(paramLabel = "topic", description = "The topic, without wildcards.")
        private String topic;

        @Option(names = "--raw", description = "Write the unmodified payload only.")
        private boolean raw;

        @Override
        void run() {
            ReceivedMessage value = context()
                    .await(client -> client.getRetainedAsync(topic), context().timeoutMs())
                    .orElseThrow(() -> new CliException(
                            CliException.FAILED, "the topic '" + Text.safe(topic) + "' has no retained message"));
            if (raw) {
                output().raw(value.payload());
            } else if (output().isJson()) {
                output().object(json(value));
            } else {
                output().line(PayloadText.text(value.payload()));
            }
        }
    }

    /** Shows the retained messages of a filter. */
    @Command(name = "LIST", description = "Prints the retained messages of a filter, in the order of their topics.")
    static final class ListValues extends Subcommand {
        private static final int PAGE = 500;

        @Parameters(paramLabel = "filter", description = "A topic filter.")
        private String filter;

        @Option(names = "--after", paramLabel = "TOPIC", defaultValue = "", description = "Begin behind this topic.")
        private String after;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of messages. Default: all.")
        private long limit;

        @Override
        void run() {
            atLeast("--limit", limit, 0);
            hintAt(List.of(filter));
            String last = after;
            for (long left = limit == 0 ? Long.MAX_VALUE : limit; left > 0; left -= PAGE) {
                List<ReceivedMessage> page = page(last, (int) Math.min(PAGE, left));
                page.forEach(this::show);
                if (page.size() < PAGE) {
                    return;
                }
                last = page.get(PAGE - 1).topic();
            }
        }

        private List<ReceivedMessage> page(String last, int size) {
            return context()
                    .await(
                            client -> client.listRetainedAsync(filter, last, size),
                            context().timeoutMs());
        }

        private void show(ReceivedMessage value) {
            if (output().isJson()) {
                output().object(json(value));
            } else {
                output().line(line(value, output()));
            }
        }
    }

    /** Shows the retained messages of a filter, and then their changes. */
    @Command(
            name = "WATCH",
            description = "Prints the retained messages of a filter, and then each change. Ctrl-C ends it.")
    static final class Watch extends Subcommand {
        private static final int MAX_WAITING = 64;

        @Parameters(paramLabel = "filter", description = "A topic filter.")
        private String filter;

        @Mixin
        private StopConditions stop;

        @Override
        void run() {
            stop.begin();
            hintAt(List.of(filter));
            EventQueue events = new EventQueue();
            Semaphore space = new Semaphore(MAX_WAITING);
            NexusdClient client = context().resumingMessages();
            CompletionStage<RetainedMap> map = client.watchRetainedAsync(filter, change -> {
                space.acquireUninterruptibly();
                events.add(() -> {
                    space.release();
                    return show(change);
                });
            });
            try {
                EventQueue.End end =
                        follow(context(), client, events, map.thenCompose(RetainedMap::ended), stop.timeoutMs());
                RetainedMap loaded = map.toCompletableFuture().getNow(null);
                if (end == EventQueue.End.TIMED_OUT && (loaded == null || !loaded.isLive())) {
                    throw new CliException(
                            CliException.FAILED,
                            "the watch was not live at the end of --timeout: the daemon is"
                                    + " out of reach, or has not caught up with its mesh; see MESH HEALTH");
                }
                stop.check(end);
            } finally {
                space.release(Integer.MAX_VALUE / 2);
                context().closeMessages();
            }
        }

        private boolean show(RetainedChange change) {
            String kind = change.kind().name().toLowerCase(Locale.ROOT);
            boolean isMarker = change.kind() == RetainedChange.Kind.CAUGHT_UP;
            if (output().isJson()) {
                JsonObject fields = change.value()
                        .map(State::json)
                        .orElse(isMarker ? new JsonObject() : JsonObject.of("topic", change.topic()));
                output().object(JsonObject.of("kind", kind).mergeIn(fields));
            } else if (isMarker) {
                output().line(output().styled(AnsiStyle.FAINT, "caught up"));
            } else {
                output().line(String.format(Locale.ROOT, "%-8s ", kind)
                        + change.value().map(value -> line(value, output())).orElse(Text.safe(change.topic())));
            }
            return !isMarker && stop.countMessage();
        }
    }

    /** Holds a present value. */
    @Command(
            name = "ANNOUNCE",
            description = "Sets a retained message that lasts as long as this command. Ctrl-C ends it.")
    static final class Announce extends Subcommand {
        @Parameters(index = "0", paramLabel = "topic", description = "The topic, without wildcards.")
        private String topic;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "payload",
                description = "The payload; several words are joined by spaces.")
        private List<String> payload;

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                converter = Amounts.Millis.class,
                description = "Withdraw the value after this time: " + Amounts.TIME)
        private long timeoutMs;

        @Override
        void run() {
            atLeast("--timeout", timeoutMs, 0);
            byte[] bytes = String.join(" ", payload).getBytes(StandardCharsets.UTF_8);
            if (bytes.length == 0) {
                throw new CliException(CliException.USAGE, "the payload is empty; a present value needs a payload");
            }
            EventQueue events = new EventQueue();
            NexusdClient client = context().resumingMessages();
            CompletionStage<Presence> presence = client.announceAsync(Message.of(topic, bytes));
            try {
                CompletionStage<Void> ended = presence.thenCompose(held -> {
                    events.add(() -> {
                        output().note("announced " + Text.safe(topic));
                        return false;
                    });
                    return held.ended();
                });
                follow(context(), client, events, ended, timeoutMs);
            } finally {
                context().closeMessages();
            }
        }
    }

    private static EventQueue.End follow(
            CommandContext context,
            NexusdClient client,
            EventQueue events,
            CompletionStage<Void> ended,
            long timeoutMs) {
        ended.whenComplete((closed, failure) -> {
            if (failure != null) {
                events.fail(CliException.of(
                        failure instanceof CompletionException ? failure.getCause() : failure, context.addresses()));
            }
        });
        context.onInterrupt(events::interrupt);
        ScheduledExecutorService checks = Executors.newSingleThreadScheduledExecutor();
        AtomicBoolean wasLive = new AtomicBoolean(true);
        Future<?> checking = checks.scheduleWithFixedDelay(
                () -> {
                    boolean isLive = client.connection().isConnected()
                            && client.sharedStateProblems().isEmpty();
                    if (wasLive.getAndSet(isLive) != isLive) {
                        events.add(() -> {
                            context.output()
                                    .note(
                                            isLive
                                                    ? "live again"
                                                    : "not live: the daemon is out of reach, or behind its mesh");
                            return false;
                        });
                    }
                },
                1,
                1,
                TimeUnit.SECONDS);
        try {
            return events.process(context.output(), () -> {}, timeoutMs);
        } finally {
            checking.cancel(false);
            checks.shutdown();
            context.onInterrupt(null);
        }
    }

    private static String line(ReceivedMessage value, Output output) {
        return output.styled(AnsiStyle.HEADER, Text.safe(value.topic())) + "  " + PayloadText.text(value.payload())
                + (value.holder().isEmpty()
                        ? ""
                        : output.styled(AnsiStyle.FAINT, "  (held by " + Text.safe(value.holder()) + ")"));
    }

    private static JsonObject json(ReceivedMessage value) {
        JsonObject headers = new JsonObject();
        value.headers().forEach(headers::put);
        JsonObject json = PayloadText.put(JsonObject.of("topic", value.topic()), value.payload())
                .put("id", value.id())
                .put("content_type", value.contentType())
                .put("timestamp_ms", value.publishedAt().toEpochMilli())
                .put("source", value.sourceNode())
                .put("headers", headers);
        return value.holder().isEmpty() ? json : json.put("holder", value.holder());
    }
}
