package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.junit.NexusdExtension;
import io.nexusd.testkit.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Java clients at several nodes. */
class ClientMeshIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int ROUNDS = Rounds.of(10_000);
    private static final int TOPICS = 100;

    /** Messages wait for a silent node for longer than any test takes. */
    @RegisterExtension
    static final NexusdExtension MESH =
            NexusdExtension.nodes(2).configuration("discovery: { peer-timeout-ms: 600000 }");

    @Test
    void shouldMissNoMessageAfterAwaitingTheInterest() {
        NexusdClient subscriber = MESH.client(0);
        NexusdClient publisher = MESH.client(1);
        AtomicInteger received = new AtomicInteger();
        List<CompletableFuture<Void>> topics = new ArrayList<>();
        for (int i = 0; i < TOPICS; i++) {
            topics.add(rounds(subscriber, publisher, "rounds/" + i, ROUNDS / TOPICS, received)
                    .toCompletableFuture());
        }
        topics.forEach(CompletableFuture::join);
        assertThat(received).hasValue(ROUNDS);
    }

    /** Subscribes at one node, publishes at the other one at once, waits for the message, and repeats that. */
    private static CompletionStage<Void> rounds(
            NexusdClient subscriber, NexusdClient publisher, String topic, int left, AtomicInteger received) {
        if (left == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<String> message = new CompletableFuture<>();
        // Each round has a topic of its own, which no node can know from an earlier one.
        String own = topic + "/" + left;
        return subscriber
                .subscribeAsync(Subscribe.to(own).awaitInterest(LIMIT), found -> message.complete(found.topic()))
                .thenCompose(subscription -> publisher
                        .publishAsync(Message.of(own, ""))
                        .thenCompose(receipt -> {
                            assertThat(subscription.informed().isComplete()).isTrue();
                            assertThat(receipt.receivers()).as(own).isEqualTo(1);
                            return message.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS);
                        })
                        .thenAccept(found -> {
                            received.incrementAndGet();
                            subscription.close();
                        }))
                .thenCompose(done -> rounds(subscriber, publisher, topic, left - 1, received));
    }

    @RepeatedTest(2)
    void shouldFindNothingOfAnEarlierTest() {
        NexusdClient client = MESH.client(0);
        assertThat(client.getRetained("flag")).isEmpty();
        client.publish(Message.of("flag", "on").retained());
    }

    @Test
    void shouldDeliverWhatIsPublishedWhileALinkIsCut() {
        List<String> received = Collections.synchronizedList(new ArrayList<>());
        MESH.client(0).subscribe(Subscribe.to("cut").awaitInterest(LIMIT), message -> received.add(message.text()));
        NexusdClient publisher = MESH.client(1);
        publisher.publish("cut", "before");
        await().atMost(LIMIT).until(() -> received.size() == 1);
        MESH.cut(0, 1);
        publisher.publish("cut", "while");
        assertThat(received).containsExactly("before");
        MESH.heal();
        publisher.publish("cut", "after");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(received).containsExactly("before", "while", "after"));
    }
}
