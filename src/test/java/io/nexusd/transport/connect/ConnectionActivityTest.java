package io.nexusd.transport.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Counts the bytes at both ends of a request of a megabyte, to which the server responds when it is complete. */
@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class ConnectionActivityTest {
    private static final int BYTES = 1_000_000;

    private HttpClientAgent client;

    @Test
    void shouldCountWhatIsReadOnEitherSideOfAConnection(Vertx vertx, VertxTestContext context) {
        ConnectionActivity[] server = new ConnectionActivity[1];
        // The garbage collector closes a client without references.
        client = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        vertx.createHttpServer(new HttpServerOptions().setInitialSettings(new Http2Settings()))
                .requestHandler(request -> {
                    server[0] = ConnectionActivity.of(request.connection());
                    assertThat(ConnectionActivity.of(request.connection())).isSameAs(server[0]);
                    request.body().onSuccess(body -> request.response().end());
                })
                .listen(0, "127.0.0.1")
                .compose(listening -> client.connect(
                        new HttpConnectOptions().setHost("127.0.0.1").setPort(listening.actualPort())))
                .compose(connection -> {
                    ConnectionActivity dialed = ConnectionActivity.of(connection);
                    return connection
                            .request(new RequestOptions())
                            .compose(request -> request.send(Buffer.buffer(new byte[BYTES])))
                            .map(response -> dialed);
                })
                .onComplete(context.succeeding(dialed -> context.verify(() -> {
                    assertThat(server[0].bytesRead()).isGreaterThan(BYTES / 2);
                    assertThat(server[0].lastReadMonoMs()).isPositive();
                    assertThat(dialed.bytesRead()).as("window updates").isBetween(100L, 10_000L);
                    assertThat(dialed.lastReadMonoMs()).isPositive();
                    context.completeNow();
                })));
    }
}
