package io.nexusd.transport.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.listen.ConnectionLimits;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.transport.Transport;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stream from the event loop of a daemon to an ordinary server, which checks frames and windows. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class DirectWritesTest {
    private static final int LARGE_WINDOW = 1 << 30;
    private static final ConnectionLimits.Port PORT = new ConnectionLimits.Port(1, 1, 1);

    private final Vertx sender = Vertx.builder()
            .withTransport(new GuardedTransport(
                    Transport.NIO,
                    new ConnectionLimits(1, 1, 1, 1, 1, 1, 1, PORT, PORT, PORT),
                    new MemoryBudget(Heap.capacity()),
                    new Meters(new SimpleMeterRegistry())))
            .build();
    private final Vertx receiver = Vertx.vertx();
    private final HttpServerOptions options = new HttpServerOptions()
            .setHttp2ConnectionWindowSize(LARGE_WINDOW)
            .setInitialSettings(new Http2Settings().setInitialWindowSize(LARGE_WINDOW));
    private final Buffer sent = Buffer.buffer();

    @SuppressWarnings("FieldCanBeLocal") // The garbage collector would close a client without references.
    private HttpClientAgent client;

    private HttpClientRequest outgoing;
    private HttpServerRequest incoming;
    private Future<Buffer> received;
    private Channel channel;
    private DirectWrites writes;
    private Future<Void> lastWrite;

    @AfterEach
    void close() {
        sender.close().await();
        receiver.close().await();
    }

    @Test
    void shouldWriteLoneFramesAtOnceAndJoinThoseOfABurst() throws Exception {
        open();

        assertThat(writtenAtOnce(100, 1, 300)).isGreaterThan(90);
        assertThat(writtenAtOnce(20, 20, 300)).isLessThan(5);
        assertAllArrives();
    }

    @Test
    void shouldNotOvertakeALargeWrite() throws Exception {
        open();

        for (int i = 0; i < 20; i++) {
            assertThat(inOwnTurn(() -> {
                        write(IdleSocket.MAX_BYTES + 1);
                        return write(10);
                    }))
                    .isFalse();
            writtenAtOnce(5, 1, 300);
        }
        assertAllArrives();
    }

    @Test
    void shouldQueueWhatAFullSocketDoesNotTake() throws Exception {
        options.setReceiveBufferSize(1 << 15);
        open();
        NettyChannels.of(incoming.connection()).config().setAutoRead(false);

        assertThat(writtenAtOnce(300, 1, 7001)).isBetween(1, 200);
        assertThat(lastWrite.isComplete()).isFalse();
        NettyChannels.of(incoming.connection()).config().setAutoRead(true);
        lastWrite.await();
        await().until(() -> writtenAtOnce(1, 1, 300) == 1);
        assertAllArrives();
    }

    @Test
    void shouldNeedTheArrayOfALargeWriteOnlyUntilItHasSucceeded() throws Exception {
        options.setReceiveBufferSize(1 << 15);
        open();
        await().until(() -> writtenAtOnce(1, 1, 20_000) == 1);
        NettyChannels.of(incoming.connection()).config().setAutoRead(false);
        Random random = new Random(1);

        for (int i = 0; i < 30; i++) {
            byte[] array = new byte[1 + random.nextInt(i % 2 == 0 ? IdleSocket.MAX_BYTES : 100)];
            random.nextBytes(array);
            sent.appendBytes(array);
            lastWrite =
                    inOwnTurn(() -> writes.write(GrpcFrames.wrap(array)).onSuccess(v -> Arrays.fill(array, (byte) 0)));
        }

        assertThat(lastWrite.isComplete()).isFalse();
        NettyChannels.of(incoming.connection()).config().setAutoRead(true);
        assertAllArrives();
    }

    @Test
    void shouldNotWriteMoreThanTheWindowAtOnce() throws Exception {
        options.getInitialSettings().setInitialWindowSize(20_000);
        open();
        await().until(() -> writtenAtOnce(1, 1, 10) == 1);

        assertThat(writtenAtOnce(1, 1, 20_001)).isZero();

        assertAllArrives();
    }

    @Test
    void shouldStayWithinTheWindowOfTheStream() throws Exception {
        options.getInitialSettings().setInitialWindowSize(65_535);
        open();
        incoming.pause();

        assertThat(writtenAtOnce(300, 1, 1000)).isBetween(1, 200);
        assertThat(lastWrite.isComplete()).isFalse();
        incoming.resume();
        assertAllArrives();
    }

    @Test
    void shouldNotInterruptAFrameOfAStreamThatItWakes() throws Exception {
        open();
        HttpClientRequest other = client.request(
                        HttpMethod.POST, incoming.localAddress().port(), "127.0.0.1", "/")
                .await()
                .setChunked(true);
        other.write("first").await();
        await().until(() -> writtenAtOnce(1, 1, 300) == 1);
        inOwnTurn(() -> setWritable(false));
        Future<Void> large = inOwnTurn(() -> other.write(Buffer.buffer(new byte[1 << 20])));

        assertThat(inOwnTurn(() -> setWritable(true) && write(300))).isFalse();

        large.await();
        assertAllArrives();
    }

    @Test
    void shouldNeverBypassTls(@TempDir Path directory) throws Exception {
        TestCertificates files = new TestCertificates(directory).node("a");
        options.setSsl(true)
                .setUseAlpn(true)
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(files.certificate("a").toString())
                        .setKeyPath(files.key("a").toString()));
        open();

        assertThat(writtenAtOnce(50, 1, 300)).isZero();
        assertAllArrives();
    }

    @Test
    void shouldFailAWriteToABrokenSocket() throws Exception {
        open();
        await().until(() -> writtenAtOnce(1, 1, 300) == 1);

        inOwnTurn(() -> {
            ((SocketChannel) ((NioUnsafe) channel.unsafe()).ch()).shutdownOutput();
            return write(300);
        });

        await().until(() -> lastWrite.failed() && !channel.isOpen());
    }

    private void open() throws Exception {
        Promise<HttpServerRequest> accepted = Promise.promise();
        int port = receiver.createHttpServer(options)
                .requestHandler(request -> {
                    if (received == null) {
                        received = request.body();
                        accepted.complete(request);
                    }
                })
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        client = sender.createHttpClient(new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setSendBufferSize(1 << 15)
                .setSsl(options.isSsl())
                .setUseAlpn(options.isSsl())
                .setTrustAll(true)
                .setVerifyHost(false));
        outgoing =
                client.request(HttpMethod.POST, port, "127.0.0.1", "/").await().setChunked(true);
        channel = NettyChannels.of(outgoing.connection());
        writes = new DirectWrites(outgoing.connection(), outgoing::streamId, outgoing::write);
        inOwnTurn(() -> {
            ConnectionWrites.apply(outgoing.connection());
            return write(10);
        });
        incoming = accepted.future().await();
    }

    /** Netty reports this change in a later task, like those of {@code SocketWrites}. */
    private boolean setWritable(boolean isWritable) {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
        return isWritable;
    }

    private int writtenAtOnce(int turns, int writesInTurn, int bytes) throws Exception {
        int count = 0;
        for (int turn = 0; turn < turns; turn++) {
            count += inOwnTurn(() -> IntStream.range(0, writesInTurn)
                    .map(i -> write(bytes) ? 1 : 0)
                    .sum());
        }
        return count;
    }

    /** Writes bytes that state their position, and returns whether they have left. */
    private boolean write(int bytes) {
        Buffer next = Buffer.buffer(new byte[bytes]).setInt(0, sent.length());
        sent.appendBuffer(next);
        lastWrite = writes.write(next);
        return lastWrite.succeeded();
    }

    /** The loop collects its due timers once in a turn, if they were set on it. */
    @SuppressWarnings("FutureReturnValueIgnored") // Both futures are awaited.
    private <T> T inOwnTurn(Callable<T> action) throws Exception {
        return channel.eventLoop()
                .submit(() -> channel.eventLoop().schedule(action, 1, TimeUnit.MILLISECONDS))
                .get()
                .get();
    }

    private void assertAllArrives() throws Exception {
        inOwnTurn(outgoing::end).await();
        assertThat(received.await().getBytes()).isEqualTo(sent.getBytes());
    }
}
