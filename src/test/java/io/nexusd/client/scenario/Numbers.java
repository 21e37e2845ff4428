package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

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

    /** Each application subscribes to all publishers, and with acknowledgements to that of the next one. */
    void listen(String where) {
        List<Integer> all = IntStream.range(0, applications.size()).boxed().toList();
        for (int i : all) {
            int next = (i + 1) % all.size();
            subscribers.put(send(i, "listen topic=" + topic + "/# at=" + where), all);
            subscribers.put(send(i, "listen ack=true topic=" + topic + "/" + next + " at=" + where), List.of(next));
        }
    }

    void publish(String where) {
        subscribers.keySet().forEach(subscriber -> subscriber.awaitEvents("did", 1));
        for (int i = 0; i < applications.size(); i++) {
            publishers.add(send(i, "publish topic=" + topic + "/" + i + " at=" + where));
        }
        subscribers.keySet().forEach(subscriber -> subscriber.awaitEvents("got", 200));
    }

    /** Waits until each publisher has this many further confirmations. */
    void awaitMore(int count) {
        List<Integer> before = publishers.stream()
                .map(publisher -> publisher.events("confirmed").size())
                .toList();
        for (int i = 0; i < publishers.size(); i++) {
            publishers.get(i).awaitEvents("confirmed", before.get(i) + count);
        }
    }

    void awaitResumes() {
        subscribers.keySet().forEach(subscriber -> subscriber.awaitEvents("resumed", 1));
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
        System.out.println(topic + ": longest pauses in ms "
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

    private static void assertReceived(Role subscriber, Role publisher) {
        int confirmed = publisher.events("confirmed").size();
        subscriber
                .application()
                .expect(
                        "the last message of " + publisher + " at " + subscriber,
                        () -> numbers(subscriber, publisher).contains(confirmed - 1)
                                || !subscriber.events("problem").isEmpty());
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
