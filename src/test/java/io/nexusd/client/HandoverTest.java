package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HandoverTest {
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    private final List<Object> received = new ArrayList<>();
    private final AtomicInteger spaces = new AtomicInteger();
    private final Handover.Receiver receiver = new Handover.Receiver() {
        @Override
        public void onMessage(ReceivedMessage message) {
            received.add(message.id());
        }

        @Override
        public void onEvent(SubscriptionEvent event) {
            received.add(event);
        }
    };

    @Test
    void shouldDeliverMessagesAndEventsInOrder() {
        Handover handover = new Handover(work::add, receiver, spaces::incrementAndGet, Long.MAX_VALUE);
        SubscriptionEvent event = new SubscriptionEvent.Dropped(1, 0, "");
        handover.add(List.of(message(1), event, message(2)));
        handover.add(List.of(message(3)));
        runAll();
        assertThat(received).containsExactly("1", event, "2", "3");
    }

    @Test
    void shouldDeliverWhatWasRequestedOnly() {
        Handover handover = new Handover(work::add, receiver, spaces::incrementAndGet, 0);
        handover.add(List.of(message(1), message(2), message(3)));
        runAll();
        assertThat(received).isEmpty();
        handover.request(2);
        runAll();
        assertThat(received).containsExactly("1", "2");
        handover.request(Long.MAX_VALUE);
        handover.request(Long.MAX_VALUE);
        runAll();
        assertThat(received).containsExactly("1", "2", "3");
    }

    @Test
    void shouldReportWhenItIsFullAndWhenThereIsSpaceAgain() {
        Handover handover = new Handover(work::add, receiver, spaces::incrementAndGet, 0);
        boolean full = false;
        int added = 0;
        while (!full) {
            full = handover.add(List.of(message(added++)));
        }
        handover.request(10);
        runAll();
        assertThat(spaces).hasValue(0);
        handover.request(added - 10);
        runAll();
        assertThat(spaces).hasValue(1);
        assertThat(handover.add(List.of(message(0)))).isFalse();
    }

    @Test
    void shouldDiscardTheRestWhenClosed() {
        Handover handover = new Handover(work::add, receiver, spaces::incrementAndGet, Long.MAX_VALUE);
        SubscriptionEvent event = new SubscriptionEvent.Interrupted("closed");
        handover.add(List.of(message(1), message(2)));
        handover.close(event);
        runAll();
        assertThat(received).containsExactly(event);
    }

    @Test
    void shouldNeitherLoseNorStopWithTwoThreads() throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        Semaphore space = new Semaphore(0);
        try {
            Handover handover = new Handover(threads, receiver, space::release, Long.MAX_VALUE);
            int messages = 200_000;
            for (int i = 0; i < messages; i++) {
                if (handover.add(List.of(message(i)))) {
                    // As with a stream, which is not read until there is space.
                    space.acquire();
                }
            }
            await().until(() -> received.size() == messages);
            for (int i = 0; i < messages; i++) {
                assertThat(received.get(i)).isEqualTo(String.valueOf(i));
            }
        } finally {
            threads.shutdown();
        }
    }

    private void runAll() {
        while (!work.isEmpty()) {
            work.poll().run();
        }
    }

    private static ReceivedMessage message(int id) {
        return ReceivedMessages.live("t", String.valueOf(id), id);
    }
}
