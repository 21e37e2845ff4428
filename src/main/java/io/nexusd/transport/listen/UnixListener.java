package io.nexusd.transport.listen;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.NotApplied;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.transport.http2.ConnectionWrites;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A unix socket for applications of the same host, whose path can change while it serves. A socket that a former process has left is removed;
 * one on which a process listens is not. A problem is reported and ends nothing else. Runs on the event loop of its verticle.
 */
public final class UnixListener {
    private static final Logger LOG = LoggerFactory.getLogger(UnixListener.class);
    private static final long CALLS_END_WITHIN_MS = Integer.MAX_VALUE;

    private final Vertx vertx;
    private final Bus bus;
    private final ServerLoop loop;
    private HttpServer server;
    private String path = "";
    private String mode = "";

    public UnixListener(Vertx vertx, Bus bus, ServerLoop loop) {
        this.vertx = vertx;
        this.bus = bus;
        this.loop = loop;
    }

    /**
     * Listens on a path, and no longer on the earlier one. Calls over the earlier socket continue.
     *
     * @param wantedPath empty for none
     * @param permissions of the socket, in octal digits
     * @return completes when the socket accepts connections or the problem is reported
     */
    public Future<Void> listen(String wantedPath, String permissions) {
        if (wantedPath.equals(path) && permissions.equals(mode)) {
            return Future.succeededFuture();
        }
        if (server != null) {
            server.shutdown(CALLS_END_WITHIN_MS, TimeUnit.MILLISECONDS);
            server = null;
        }
        path = wantedPath;
        mode = permissions;
        return wantedPath.isEmpty() ? report("") : open(wantedPath, permissions);
    }

    private Future<Void> open(String wantedPath, String permissions) {
        HttpServer next = HttpServers.create(vertx, ListenerRole.APP, loop.requests());
        next.connectionHandler(ConnectionWrites::apply);
        return vertx.executeBlocking(() -> removeUnused(Path.of(wantedPath)))
                .compose(removed -> next.listen(SocketAddress.domainSocketAddress(wantedPath)))
                .compose(listening -> vertx.executeBlocking(
                        () -> Files.setPosixFilePermissions(Path.of(wantedPath), permissions(permissions))))
                .compose(set -> {
                    server = next;
                    LOG.info("listening listener=app socket={} mode={}", wantedPath, permissions);
                    return report("");
                })
                .recover(e -> {
                    next.close();
                    String problem = "cannot listen on app.socket " + wantedPath + " (" + e.getMessage() + ")";
                    LOG.warn("listener not open: {}", problem);
                    return report(problem);
                });
    }

    private Future<Void> report(String problem) {
        bus.publish(Configuration.NOT_APPLIED, new NotApplied("app.socket", problem, false));
        return Future.succeededFuture();
    }

    /** Closes the socket. */
    public Future<Void> close() {
        return server == null ? Future.succeededFuture() : server.close();
    }

    private static boolean removeUnused(Path path) throws IOException {
        if (!Files.exists(path)) {
            return false;
        }
        if (Files.isRegularFile(path) || Files.isDirectory(path)) {
            throw new IOException("there is a file of that name that is no socket");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            return Files.deleteIfExists(path);
        }
        throw new IOException("another process listens on it");
    }

    private static Set<PosixFilePermission> permissions(String octal) {
        int bits = Integer.parseInt(octal, 8);
        PosixFilePermission[] all = PosixFilePermission.values();
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (int i = 0; i < all.length; i++) {
            // The constants begin with the highest bit, that of the owner who may read.
            if ((bits & 1 << all.length - 1 - i) != 0) {
                permissions.add(all[i]);
            }
        }
        return permissions;
    }
}
