package io.nexusd.sim;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.nexusd.sim.world.Host;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A reader of Server-Sent Events. */
final class EventStream {
    private final StringBuilder text = new StringBuilder();
    private final Host host;

    /** Subscribes, and waits for the first event. */
    EventStream(Simulation sim, SimNode node, String filter, String lastEventId) {
        this(
                sim,
                node,
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/v1/subscribe?filter=" + filter),
                lastEventId);
    }

    /** Watches retained messages, and waits for the first event. */
    static EventStream watch(Simulation sim, SimNode node, String filter) {
        return new EventStream(
                sim,
                node,
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/v1/watch?filter=" + filter),
                "");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed write ends in the timeout.
    private EventStream(Simulation sim, SimNode node, FullHttpRequest request, String lastEventId) {
        host = sim.newHost("sse");
        Channel channel = Dial.await(
                sim,
                host,
                node.ip(),
                SimNode.APP_PORT,
                new HttpClientCodec(),
                new SimpleChannelInboundHandler<HttpContent>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, HttpContent part) {
                        text.append(part.content().toString(StandardCharsets.UTF_8));
                    }
                });
        request.headers().set(HttpHeaderNames.HOST, node.ip()).set("Last-Event-ID", lastEventId);
        channel.writeAndFlush(request);
        sim.await("the first event", () -> !values("data").isEmpty());
    }

    /** The values of a field, such as {@code id}, in all events so far. */
    List<String> values(String field) {
        return text.substring(0, text.lastIndexOf("\n") + 1)
                .lines()
                .filter(line -> line.startsWith(field + ": "))
                .map(line -> line.substring(field.length() + 2))
                .toList();
    }

    void kill() {
        host.exit();
    }
}
