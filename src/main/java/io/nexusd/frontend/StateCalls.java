package io.nexusd.frontend;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.bus.Bus;
import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Changes;
import io.nexusd.bus.SharedState.End;
import io.nexusd.bus.SharedState.Handle;
import io.nexusd.bus.SharedState.Opened;
import io.nexusd.bus.SharedState.Page;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.Publisher;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Topic;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Quota;
import io.nexusd.security.Refusal;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Reads, watches and present values for gRPC and HTTP, on one event loop: checks requests and rights, and connects streams to the router. A
 * method throws a {@link GrpcStatusException} to refuse an invalid or forbidden request.
 */
public final class StateCalls {
    private static final int DEFAULT_LIMIT = 1000;
    private static final int MAX_HOLDER_CHARS = 256;
    private static final int MAX_HOLDER_ID_CHARS = 64;

    /** A name with the port would change with each connection. */
    private static final Pattern PORT = Pattern.compile(":[0-9]+$");

    /** A request to hold a value, or to withdraw it if there is no payload. */
    public record Announcement(
            String topic,
            Bytes payload,
            String contentType,
            Map<String, String> headers,
            String holder,
            String holderId) {}

    /** An open stream, with the test of the rights that it needs. */
    private final class Open {
        private final StateStream stream;
        private final Function<Caller, Optional<Refusal>> rights;
        private Caller caller;
        private End end;

        /** Frees what the router keeps for the stream. */
        private Runnable release = () -> {};

        Open(Caller caller, StateStream stream, Function<Caller, Optional<Refusal>> rights) {
            this.caller = caller;
            this.stream = stream;
            this.rights = rights;
            open.add(this);
            stream.onClosed(() -> closed(stream.isCancelled() ? End.CLOSED : End.LOST));
            stream.onRenewed(renewed -> {
                this.caller = renewed;
                judge();
            });
        }

        boolean isOver() {
            return end != null;
        }

        void onClosed(Runnable action) {
            release = action;
            if (isOver()) {
                action.run();
            }
        }

        void judge() {
            rights.apply(caller).ifPresent(refusal -> {
                audit.revoked(caller, refusal);
                fail(RefusalStatus.of(refusal));
            });
        }

        void fail(Throwable failure) {
            end(
                    End.CLOSED,
                    failure instanceof GrpcStatusException refusal
                            ? refusal
                            : new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY));
        }

        void end(End cause, GrpcStatusException status) {
            closed(cause);
            stream.end(Optional.of(status));
        }

        private void closed(End cause) {
            if (open.remove(this)) {
                end = cause;
                release.run();
            }
        }
    }

    private final Bus bus;
    private final Publisher publisher;
    private final Supplier<Access> access;
    private final Audit audit;
    private final Set<Open> open = new HashSet<>();
    private final PageMemory pages;
    private boolean isDraining;

    public StateCalls(Bus bus, Publisher publisher, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.publisher = publisher;
        this.access = access;
        this.audit = audit;
        pages = new PageMemory(bus.memory());
    }

    /** Returns the retained message of a topic. A caller may read what a new subscription would get. */
    public Future<Optional<Envelope>> get(Caller caller, String topic) {
        if (Topic.hasWildcard(topic) && Topic.problemWithFilter(topic).isEmpty()) {
            throw invalid(
                    "the topic '" + topic + "' has a wildcard; get one topic, or list the messages of this filter");
        }
        require(Topic.problemWithTopic(topic));
        return read(caller, topic, "", 1).map(page -> page.messages().stream().findFirst());
    }

    /** Returns a page of the retained messages of a filter. */
    public Future<Page> list(Caller caller, String filter, String after, int limit) {
        require(Topic.problemWithFilter(filter));
        if (!after.isEmpty()) {
            require(Topic.problemWithTopic(after).map(text -> "after must be the last topic of a page: " + text));
        }
        if (limit < 0) {
            throw invalid("limit is " + limit + "; it must be 1 or more, or 0 for " + DEFAULT_LIMIT);
        }
        return read(caller, filter, after, limit == 0 ? DEFAULT_LIMIT : limit);
    }

    private Future<Page> read(Caller caller, String filter, String after, int limit) {
        admit(caller, reading(caller, filter));
        return bus.request(SharedState.READ, new SharedState.Read(filter, after, limit))
                .map(page -> {
                    if (page.lag().isPresent()) {
                        throw behind(page.lag().get());
                    }
                    if (page.isOverdue()) {
                        throw GrpcStatusException.overQuota("this node is busy with other lists; try again later, and"
                                + " begin filters with as many fixed levels as possible");
                    }
                    return page;
                });
    }

    private static GrpcStatusException behind(String lag) {
        return new GrpcStatusException(
                GrpcStatus.UNAVAILABLE,
                "this node may lack retained messages of the mesh, because " + lag
                        + "; try again, or ask another node");
    }

    /** Writes the current values of a filter, and then their changes, at the pace of the stream. */
    public void watch(
            Caller caller,
            String filter,
            boolean expectsPresence,
            StateStream stream,
            Function<Changes, Buffer> encoder) {
        require(Topic.problemWithFilter(filter));
        admit(caller, reading(caller, filter));
        Open call = open(caller, stream, current -> reading(current, filter));
        Optional<Quota.Limit> quota = access.get().limit(caller, Quota.SUBSCRIPTIONS);
        long max = quota.map(Quota.Limit::value).orElse(Long.MAX_VALUE);
        bus.request(SharedState.WATCH, new SharedState.Watch(filter, caller.principal(), max, expectsPresence))
                .onFailure(call::fail)
                .onSuccess(opened -> {
                    if (opened.refusal().isEmpty()) {
                        call.onClosed(() -> {
                            bus.publish(SharedState.UNWATCH, opened.handle());
                            pages.forgetEnded();
                        });
                        pump(call, opened.handle(), encoder);
                    } else if (opened.refusal().get().isOfPrincipal()) {
                        Refusal refusal = quota.orElseThrow().refusal(caller);
                        audit.refused(caller, refusal);
                        call.fail(RefusalStatus.of(refusal));
                    } else {
                        call.fail(exhausted(opened));
                    }
                });
    }

    private void pump(Open call, Handle handle, Function<Changes, Buffer> encoder) {
        if (call.isOver()) {
            return;
        }
        bus.request(SharedState.NEXT_CHANGES, handle).onFailure(call::fail).onSuccess(changes -> {
            if (changes.progress() == SharedState.Progress.OVERRUN) {
                call.fail(new GrpcStatusException(
                        GrpcStatus.ABORTED,
                        "the watcher has fallen too far behind the changes; watch again, and read faster"));
            } else if (changes.progress() == SharedState.Progress.BEHIND) {
                call.fail(behind(changes.lag()));
            } else if (!call.isOver()) {
                pages.write(
                        changes.changes().stream()
                                .mapToLong(change -> change.message().memoryBytes())
                                .sum(),
                        call::isOver,
                        () -> call.fail(
                                new GrpcStatusException(
                                        GrpcStatus.ABORTED,
                                        "this node has had no memory to send changes to all its watchers; watch again, or give the node more memory")),
                        () -> encoder.apply(changes),
                        bytes -> call.stream
                                .write(bytes)
                                .onFailure(call::fail)
                                .onSuccess(written -> pump(call, handle, encoder)));
            }
        });
    }

    /**
     * Holds a present value for as long as the stream is open, or withdraws one.
     *
     * @param encoder gets the id of the value; an empty one for a withdrawal
     */
    public void announce(Caller caller, Announcement request, StateStream stream, Function<String, Buffer> encoder) {
        PlainPublication value = publication(caller, request);
        publisher.admit(caller, value).ifPresent(refusal -> {
            throw PublishRules.status(refusal);
        });
        Open call = open(caller, stream, current -> retaining(current, request.topic()));
        Future<?> announced = publisher.acceptOne(
                caller,
                value,
                message -> bus.request(SharedState.ANNOUNCE, new SharedState.Announce(message))
                        .onSuccess(opened -> onAnnounced(call, message, opened, encoder)));
        announced.onFailure(call::fail);
    }

    private void onAnnounced(Open call, Envelope value, Opened opened, Function<String, Buffer> encoder) {
        if (opened.refusal().isPresent()) {
            call.fail(exhausted(opened));
        } else if (value.payload().isEmpty()) {
            call.stream.write(encoder.apply(""));
            call.closed(End.CLOSED);
            call.stream.end(Optional.empty());
        } else {
            call.onClosed(() -> bus.publish(SharedState.RELEASE, new SharedState.Release(opened.handle(), call.end)));
            call.stream.write(encoder.apply(PresentValues.valueId(value.messageId())));
            bus.request(SharedState.AWAIT_END, opened.handle())
                    .onComplete(ended -> call.fail(new GrpcStatusException(
                            GrpcStatus.ABORTED,
                            "another call with the same holder id has changed or withdrawn the value")));
        }
    }

    private static PlainPublication publication(Caller caller, Announcement request) {
        requireText("holder", request.holder(), MAX_HOLDER_CHARS);
        requireText("holder_id", request.holderId(), MAX_HOLDER_ID_CHARS);
        if (request.payload().isEmpty() && request.holderId().isEmpty()) {
            throw invalid("the payload is empty; a present value needs a payload, and a withdrawal needs holder_id");
        }
        Map<String, String> headers = new HashMap<>(request.headers());
        for (String name : headers.keySet()) {
            if (AppliedOptions.isOption(JobHeaders.optionName(name)) || name.equalsIgnoreCase(JobHeaders.REQUIRE_JOB)) {
                throw invalid("the header " + name + " is an option of jobs, which a present value cannot have");
            }
        }
        headers.put(
                PresentValues.HOLDER,
                request.holder().isEmpty() ? PORT.matcher(caller.address()).replaceFirst("") : request.holder());
        headers.compute(
                PresentValues.HOLDER_ID, (name, copied) -> request.holderId().isEmpty() ? null : request.holderId());
        return new PlainPublication(request.topic(), request.payload(), request.contentType(), true, "", 0, headers);
    }

    private static void requireText(String field, String text, int maxChars) {
        if (text.length() > maxChars || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid(field + " has " + text.length() + " characters; it may have " + maxChars
                    + " and no control characters");
        }
    }

    private Open open(Caller caller, StateStream stream, Function<Caller, Optional<Refusal>> rights) {
        // The request may follow its headers after the drain has begun.
        if (isDraining) {
            throw StatusTexts.draining();
        }
        return new Open(caller, stream, rights);
    }

    private static GrpcStatusException exhausted(Opened opened) {
        return GrpcStatusException.overQuota(opened.refusal().orElseThrow().text());
    }

    private Optional<Refusal> reading(Caller caller, String filter) {
        return access.get().subscription(caller, List.of(filter), "");
    }

    private Optional<Refusal> retaining(Caller caller, String topic) {
        return access.get().rights(caller).flatMap(rights -> Access.publishing(caller, rights, topic, true));
    }

    private void admit(Caller caller, Optional<Refusal> refusal) {
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            throw RefusalStatus.of(refusal.get());
        }
    }

    private static void require(Optional<String> problem) {
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
    }

    /** Ends the streams that the access rules no longer allow. */
    public void judge() {
        List.copyOf(open).forEach(Open::judge);
    }

    /** Ends all streams, so that their clients move. Their present values stay for a grace period. */
    public void drain() {
        isDraining = true;

        List.copyOf(open).forEach(call -> call.end(End.DRAINED, StatusTexts.draining()));
    }
}
