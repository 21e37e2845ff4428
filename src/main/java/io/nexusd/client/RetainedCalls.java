package io.nexusd.client;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.model.BoundedMap;
import io.nexusd.proto.sidecar.GetRetainedRequest;
import io.nexusd.proto.sidecar.GetRetainedResponse;
import io.nexusd.proto.sidecar.ListRetainedRequest;
import io.nexusd.proto.sidecar.ListRetainedResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The calls of a client that read or watch retained messages, or hold a present value. Lives on the event loop of the client. */
final class RetainedCalls {
    private static final int MAX_FAILURES = 100;

    private final ClientLoop loop;
    private final Connections connections;
    private final ClientSettings settings;
    private final Set<StandingCall> open = new HashSet<>();

    private record OpenMap(RetainedMap map, String filter) {}

    /** By the end of its call, because the hash of a map changes. Read on any thread. */
    private final Map<CompletionStage<Void>, OpenMap> maps = new ConcurrentHashMap<>();

    /** Why maps and present values have ended for good, until they are opened again. */
    private final Map<String, String> failures = Collections.synchronizedMap(new BoundedMap<>(MAX_FAILURES));

    /** Null while the client is open. */
    private NexusdException failure;

    RetainedCalls(ClientLoop loop, Connections connections, ClientSettings settings) {
        this.loop = loop;
        this.connections = connections;
        this.settings = settings;
    }

    ClientLoop loop() {
        return loop;
    }

    Connections connections() {
        return connections;
    }

    int timeoutMs() {
        return settings.timeoutMs();
    }

    /** The name under which operators and watchers see this client. */
    String holder() {
        String host = System.getenv("HOSTNAME");
        return host == null ? settings.clientId() : settings.clientId() + "@" + host;
    }

    /** Starts an operation on the event loop. May be called on any thread. */
    <T> CompletableFuture<T> run(Supplier<CompletionStage<T>> operation) {
        return run(operation, unwanted -> {});
    }

    /** The same for a result that has to be closed if the application has stopped waiting for it. */
    <T> CompletableFuture<T> run(Supplier<CompletionStage<T>> operation, Consumer<T> close) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean isRunning = loop.run(() -> operation.get().whenComplete((value, thrown) -> {
            if (thrown != null) {
                result.completeExceptionally(NexusdClient.unwrapped(thrown));
            } else if (!result.complete(value)) {
                close.accept(value);
            }
        }));
        return isRunning
                ? result
                : CompletableFuture.failedFuture(new NexusdException(Reason.CLOSED, "the client is closed"));
    }

    CompletableFuture<RetainedMap> watch(String filter, Consumer<RetainedChange> listener, Executor executor) {
        return run(new RetainedMap(this, filter, listener, executor)::start, RetainedMap::close);
    }

    CompletableFuture<Presence> announce(Message value) {
        Presence presence = new Presence(this, value.topic());
        CompletableFuture<Void> confirmed = presence.set(value);
        return run(() -> confirmed.thenApply(done -> presence), Presence::withdrawAsync);
    }

    CompletableFuture<Optional<ReceivedMessage>> get(String topic) {
        GetRetainedRequest request =
                GetRetainedRequest.newBuilder().setTopic(topic).build();
        return run(() -> ask("GetRetained", request, GetRetainedResponse.parser())
                .thenApply(response -> Optional.of(response)
                        .filter(GetRetainedResponse::hasMessage)
                        .map(found -> RetainedValues.message(found.getMessage()))));
    }

    CompletableFuture<List<ReceivedMessage>> list(String filter, String after, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit is " + limit + "; it must be 1 or more");
        }
        ListRetainedRequest request = ListRetainedRequest.newBuilder()
                .setFilter(filter)
                .setAfter(after)
                .setLimit(limit)
                .build();
        return run(() -> pages(request, new ArrayList<>()));
    }

    private CompletableFuture<List<ReceivedMessage>> pages(ListRetainedRequest request, List<ReceivedMessage> found) {
        return ask("ListRetained", request, ListRetainedResponse.parser()).thenCompose(page -> {
            page.getMessagesList().forEach(message -> found.add(RetainedValues.message(message)));
            int left = request.getLimit() - page.getMessagesCount();
            return page.getMore() && left > 0
                    ? pages(
                            request.toBuilder()
                                    .setAfter(found.get(found.size() - 1).topic())
                                    .setLimit(left)
                                    .build(),
                            found)
                    : CompletableFuture.completedFuture(Collections.unmodifiableList(found));
        });
    }

    /** Makes a call with one response. */
    <R extends com.google.protobuf.Message> CompletableFuture<R> ask(
            String method, MessageLite request, Parser<R> parser) {
        List<R> responses = new ArrayList<>(1);
        StandingCall call =
                new StandingCall(this, method, request, (response, isFirst) -> responses.add(response.parsed(parser)));
        return call.start().toCompletableFuture().thenApply(answered -> {
            call.finish();
            return responses.get(0);
        });
    }

    /** Follows a loaded map for {@link #problems}. */
    void track(RetainedMap map, String filter, CompletionStage<Void> ended) {
        maps.put(ended, new OpenMap(map, filter));
        track("map " + filter, ended.whenComplete((closed, reason) -> maps.remove(ended)));
    }

    /** Follows a confirmed call for {@link #problems}. */
    void track(String subject, CompletionStage<Void> ended) {
        failures.remove(subject);
        ended.whenComplete((closed, reason) -> {
            if (reason != null) {
                failures.put(
                        subject, (reason instanceof CompletionException ? reason.getCause() : reason).getMessage());
            }
        });
    }

    /** May be called on any thread. */
    Map<String, String> problems() {
        Map<String, String> all;
        synchronized (failures) {
            all = new TreeMap<>(failures);
        }
        maps.values().forEach(one -> {
            if (!one.map().isLive()) {
                all.put("map " + one.filter(), "it is not live");
            }
        });
        return all;
    }

    /** A call that lasts has begun. */
    void onStanding() {
        if (settings.resumes()) {
            connections.stopFailingFast();
        }
    }

    /** Returns false, and ends the call, if the client is closed. */
    boolean add(StandingCall call) {
        if (failure != null) {
            call.end(failure);
            return false;
        }
        open.add(call);
        connections.standingCalls(open.size());
        return true;
    }

    void remove(StandingCall call) {
        open.remove(call);
    }

    void withdrawAll() {
        open.stream().filter(StandingCall::isAnnouncement).toList().forEach(StandingCall::cancel);
    }

    /** Ends all calls, and refuses others. */
    void end(NexusdException reason) {
        failure = reason;
        for (StandingCall call : List.copyOf(open)) {
            if (reason.reason() == Reason.CLOSED) {
                call.cancel();
            } else {
                call.end(reason);
            }
        }
    }
}
