package io.nexusd.frontend.mqtt;

import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/** The packets to one client that promise what is not committed yet, and all that follow them, in order. Not thread-safe. */
final class HeldPackets {
    /** Packets, and between them the commits for which the following ones wait. */
    private final Deque<Object> entries = new ArrayDeque<>();

    private Future<Void> lastCommit;
    private int messages;

    /** Makes later packets wait for a commit; false if they do already. */
    boolean await(Future<Void> commit) {
        boolean isNew = entries.isEmpty() || !commit.equals(lastCommit);
        if (isNew) {
            entries.add(commit);
            lastCommit = commit;
        }
        return isNew;
    }

    void add(Object packet) {
        entries.add(packet);
        messages += packet instanceof MqttPublishMessage ? 1 : 0;
    }

    /** Passes on the packets whose commits have succeeded; returns the failure at which that ends, if any. */
    Optional<Throwable> release(Consumer<Object> write) {
        while (!entries.isEmpty()) {
            if (entries.element() instanceof Future<?> commit && !commit.succeeded()) {
                return Optional.ofNullable(commit.cause());
            }
            Object next = entries.remove();
            if (!(next instanceof Future)) {
                messages -= next instanceof MqttPublishMessage ? 1 : 0;
                write.accept(next);
            }
        }
        return Optional.empty();
    }

    void discard() {
        entries.forEach(ReferenceCountUtil::release);
        entries.clear();
        messages = 0;
    }

    boolean hasMessages() {
        return messages > 0;
    }

    int size() {
        return entries.size();
    }
}
