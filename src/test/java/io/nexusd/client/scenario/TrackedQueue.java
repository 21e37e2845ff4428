package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The tracked jobs of one scenario in one language. The text of a job is {@code NAME,ACTION,BYTES}, and its result has that many bytes.
 * {@code tracked.go} of the Go program defines the actions.
 */
final class TrackedQueue implements AutoCloseable {
    private static final AtomicInteger QUEUES = new AtomicInteger();

    private final String topic = "tracked/" + QUEUES.incrementAndGet();
    private final Application application;
    private final String address;
    private final List<Role> roles = new ArrayList<>();

    TrackedQueue(Application application, String address) {
        this.application = application;
        this.address = address;
    }

    /** Gives a command to a new client without waiting for it. Its options replace the defaults. */
    Role send(String command, String options) {
        Role role = application.send((command + " topic=" + topic + " at=" + address + " " + options).strip());
        roles.add(role);
        return role;
    }

    Role run(String command, String options) {
        Role role = send(command, options);
        role.awaitEvents("did", 1);
        return role;
    }

    Role worker(String options) {
        return run("perform", "ack=true group=workers " + options);
    }

    /** Returns the id of a new job. Options may follow its text. */
    String submit(String text) {
        return submit(text, 1).getFirst();
    }

    List<String> submit(String text, int count) {
        Role role = run("submit", "text=" + text + " count=" + count);
        assertThat(role.events("problem")).isEmpty();
        return role.events("submitted");
    }

    String state(String id) {
        return run("state", "job=" + id).events("state").getFirst();
    }

    String cancel(String id) {
        return run("cancel", "job=" + id).events("state").getFirst();
    }

    /** Returns the size of the result, or why there is none. */
    String result(String id) {
        return run("result", "job=" + id).events("result").getFirst();
    }

    /** Lets the handlers of a worker go on that wait in the action {@code gate} or {@code finish}. */
    void proceed(Role worker) {
        application.tell(worker, "proceed");
    }

    void awaitState(Role watcher, String state) {
        application.expect(
                "the state '" + state + "' at " + watcher,
                () -> watcher.events("state").contains(state));
    }

    @Override
    public void close() {
        roles.forEach(role -> application.tell(role, "drain"));
    }
}
