package io.nexusd.sim;

import io.nexusd.client.Message;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** An application that publishes numbered messages, and records the answers for the checker. */
public final class Publisher {
    private static final int SMALL_BYTES = 32;

    private final Simulation sim;
    private final Application application;
    private final List<Publication> publications = new ArrayList<>();
    private int answered;
    private int stops;
    private UnaryOperator<Message> options = message -> message;

    Publisher(Simulation sim, Application application) {
        this.sim = sim;
        this.application = application;
        sim.ledger.publishers.add(this);
    }

    /** Changes each later message. */
    Publisher with(UnaryOperator<Message> changes) {
        options = changes;
        return this;
    }

    /** Publishes small messages, and returns at once. */
    public Publisher publish(String topic, int count) {
        return publish(topic, count, SMALL_BYTES);
    }

    public Publisher publish(String topic, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            send(new Publication(this, publications.size(), topic, bytes, sim.world.nowNs()));
        }
        return this;
    }

    /** Publishes a retained message, and returns at once. */
    Publisher retain(String topic) {
        Publication publication = new Publication(this, publications.size(), topic, SMALL_BYTES, sim.world.nowNs());
        publication.isRetained = true;
        send(publication);
        return this;
    }

    private void send(Publication publication) {
        publications.add(publication);
        sim.ledger.add(publication);
        byte[] text = publication.text().getBytes(StandardCharsets.US_ASCII);
        byte[] payload = Arrays.copyOf(text, Math.max(text.length, publication.bytes));
        Arrays.fill(payload, text.length, payload.length, (byte) ' ');
        Message message = options.apply(Message.of(publication.topic, payload));
        application.call(client -> client.publishAsync(publication.isRetained ? message.retained() : message)
                .whenComplete((receipt, failure) -> {
                    answered++;
                    publication.answeredNs = sim.world.nowNs();
                    publication.origin = application.daemon();
                    publication.receipt = receipt;
                    publication.failure = failure;
                }));
    }

    /** Publishes a small message in each interval, until {@link #stop}. */
    public Publisher every(Duration interval, String topic) {
        int stopsBefore = stops;
        sim.after(interval, () -> {
            if (stops == stopsBefore) {
                publish(topic, 1).every(interval, topic);
            }
        });
        return this;
    }

    public void stop() {
        stops++;
    }

    /** Waits until each publish is confirmed or has failed. */
    public Publisher awaitAnswers() {
        sim.await("the answers for " + name(), this::isAnswered);
        return this;
    }

    /** Waits for the answers, and fails unless all are confirmations. */
    public Publisher awaitConfirmed() {
        for (Publication publication : awaitAnswers().publications) {
            if (!publication.isConfirmed()) {
                throw new AssertionError(publication.toString(), publication.failure);
            }
        }
        return this;
    }

    boolean isAnswered() {
        return answered == publications.size() || !application.host.isAlive();
    }

    public List<Publication> publications() {
        return publications;
    }

    public List<Publication> confirmed() {
        return publications.stream().filter(Publication::isConfirmed).toList();
    }

    public Application application() {
        return application;
    }

    String name() {
        return application.host.name();
    }
}
