package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Figures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Each application publishes numbers, 1,000 a second in all, and what was confirmed is compared with what subscribers got. */
final class Numbers implements AutoCloseable {
    private final List<Application> applications;
    private final String topic;
    private final List<Role> publishers = new ArrayList<>();
    /** With the indexes of their publishers. */
    private final Map<Role, List<Integer>> subscribers = new LinkedHashMap<>();

    private final List<Role> open = new ArrayList<>();

    Numbers(List<Application> applications, String topic) {
        this.applications = applications;
        this.topic = topic;
    }

    /** Each application subscribes to a pair of publishers, and with acknowledgements to that of the next application. */
    void listen(String where) {
        List<Integer> all = IntStream.range(0, applications.size()).boxed().toList();
        for (int i : all) {
            int pair = (i + 2) % all.size() / 2;
            int next = (i + 1) % all.size();
            subscribers.put(
                    send(i, "listen topic=" + topic + "/" + pair + "/# at=" + where),
                    all.stream().filter(index -> index / 2 == pair).toList());
            subscribers.put(send(i, "listen ack=true topic=" + topicOf(next) + " at=" + where), List.of(next));
        }
    }

    void publish(String where) {
        subscribers.keySet().forEach(subscriber -> subscriber.awaitEvents("did", 1));
        for (int i = 0; i < applications.size(); i++) {
            publishers.add(send(i, "publish topic=" + topicOf(i) + " at=" + where));
        }
        subscribers.keySet().forEach(subscriber -> subscriber.awaitEvents("got", 200));
    }

    /** Waits until each publisher has this many further confirmations. */
    void awaitMore(int count) {
        List<Integer> before = confirmations();
        for (int i = 0; i < publishers.size(); i++) {
            publishers.get(i).awaitEvents("confirmed", before.get(i) + count);
        }
    }

    /** Waits until the subscribers have what is confirmed by now. On a busy machine, a backlog would outlast the time of a drain. */
    void awaitSubscribers() {
        List<Integer> confirmed = confirmations();
        subscribers.forEach((subscriber, indexes) ->
                indexes.forEach(index -> awaitReceived(subscriber, publishers.get(index), confirmed.get(index))));
    }

    void assertUninterrupted() {
        subscribers
                .keySet()
                .forEach(subscriber -> assertThat(subscriber.events("resumed"))
                        .as(subscriber.toString())
                        .isEmpty());
    }

    /** Ends publishing, and asserts that no publish has failed, and that each message came once, in order and without a gap. */
    void assertComplete() {
        awaitMore(100);
        close(publishers);
        for (Role publisher : publishers) {
            assertThat(publisher.events("problem"))
                    .as("failures of %s", publisher)
                    .isEmpty();
        }
        subscribers.forEach(
                (subscriber, indexes) -> indexes.forEach(index -> assertReceived(subscriber, publishers.get(index))));
        Figures.note(topic + ": longest pauses in ms "
                + subscribers.keySet().stream()
                        .map(subscriber -> subscriber + "=" + longestPauseMs(subscriber))
                        .toList());
    }

    @Override
    public void close() {
        close(List.copyOf(open));
    }

    private void close(List<Role> roles) {
        open.removeAll(roles);
        roles.forEach(Role::beginClosing);
        roles.forEach(Role::awaitClosed);
    }

    private Role send(int application, String command) {
        Role role = applications.get(application).send(command);
        open.add(role);
        return role;
    }

    private String topicOf(int publisher) {
        return topic + "/" + publisher / 2 + "/" + publisher;
    }

    private List<Integer> confirmations() {
        return publishers.stream()
                .map(publisher -> publisher.events("confirmed").size())
                .toList();
    }

    private static void awaitReceived(Role subscriber, Role publisher, int count) {
        subscriber
                .application()
                .expect(
                        count + " messages of " + publisher + " at " + subscriber,
                        () -> count == 0
                                || numbers(subscriber, publisher).contains(count - 1)
                                || !subscriber.events("problem").isEmpty());
    }

    private static void assertReceived(Role subscriber, Role publisher) {
        int confirmed = publisher.events("confirmed").size();
        awaitReceived(subscriber, publisher, confirmed);
        List<String> problems = new ArrayList<>(subscriber.events("problem"));
        int previous = -1;
        for (int number : numbers(subscriber, publisher)) {
            if (number != previous + 1) {
                problems.add(number + " after " + previous);
            }
            previous = number;
        }
        assertThat(problems)
                .as("%d messages of %s at %s", confirmed, publisher, subscriber)
                .isEmpty();
    }

    private static List<Integer> numbers(Role subscriber, Role publisher) {
        String prefix = publisher + " ";
        return subscriber.events("got").stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Integer.valueOf(line.substring(prefix.length(), line.lastIndexOf(' '))))
                .toList();
    }

    private static long longestPauseMs(Role subscriber) {
        long[] times = subscriber.events("got").stream()
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .toArray();
        return IntStream.range(1, times.length)
                .mapToLong(i -> times[i] - times[i - 1])
                .max()
                .orElseThrow();
    }
}
