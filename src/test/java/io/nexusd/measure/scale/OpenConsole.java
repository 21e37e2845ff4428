package io.nexusd.measure.scale;

import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.transport.Transport;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** An open page of the web console without a browser: it reads the event stream with the state of a node, and requests some answers regularly. */
final class OpenConsole implements AutoCloseable {
    /** As the page. */
    private static final int POLL_MS = 5_000;

    private final Vertx vertx;
    private final HttpClientAgent client;
    private final Endpoint daemon;
    private final List<String> polled;
    private final AtomicInteger answers = new AtomicInteger();
    private final AtomicReference<String> problem = new AtomicReference<>();

    /**
     * Opens the page.
     *
     * @param mesh the request for the state of the mesh, which depends on the screen
     */
    OpenConsole(Transport transport, Endpoint daemon, String mesh) {
        this.vertx = Vertx.builder().withTransport(transport).build();
        this.client = vertx.createHttpClient();
        this.daemon = daemon;
        this.polled = List.of(mesh, "config", "caller");
        read("live");
        poll();
        vertx.setPeriodic(POLL_MS, timer -> poll());
    }

    private void poll() {
        polled.forEach(
                path -> get(path).compose(HttpClientResponse::body).onSuccess(body -> answers.incrementAndGet()));
    }

    /** Reads an event stream until the page is closed. */
    void read(String path) {
        get(path).onSuccess(response -> response.handler((Buffer piece) -> answers.incrementAndGet()));
    }

    private Future<HttpClientResponse> get(String path) {
        return client.request(HttpMethod.GET, daemon.port(), daemon.host(), "/api/v1/" + path)
                .compose(request -> request.send())
                .onSuccess(response -> {
                    if (response.statusCode() != 200) {
                        problem.set(path + ": status " + response.statusCode());
                    }
                })
                .onFailure(e -> problem.set(path + ": " + e));
    }

    /** Waits until the daemon has answered, and fails if there was a problem. */
    void awaitAnswer() {
        Waiting.until("an answer to a console", () -> {
            if (problem.get() != null) {
                throw new IllegalStateException(problem.get());
            }
            return answers.get() > polled.size();
        });
    }

    @Override
    public void close() {
        Waiting.await("closing a console", vertx.close());
    }
}
