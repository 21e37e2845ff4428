package io.nexusd.mesh.dialer;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.nexusd.model.Endpoint;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.WorkerExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Resolves host names by the library of the system, and SRV records by Netty. Nothing is cached, neither addresses nor failures. Completes on
 * the event loop of the given context.
 */
final class Resolver {

    /** Timeout after which a query is repeated or sent to the next name server. */
    private static final int QUERY_TIMEOUT_MS = 1_000;

    /** The most queries of one look-up, over all name servers and search domains. */
    private static final int MAX_QUERIES = 16;

    /** A look-up blocks its thread for as long as a name server is silent. */
    private static final int THREADS = 16;

    private final Context context;

    /** One look-up for each host, however many dials wait for it. */
    private final Map<String, Future<List<String>>> running = new HashMap<>();

    /** Null until a name is resolved; a node that uses only multicast needs none. */
    private WorkerExecutor threads;

    /** One thread with sockets of NIO. The event loops of Vert.x accept only those of its transport, which may be another one. */
    private EventLoopGroup group;

    private DnsNameResolver resolver;

    Resolver(Context context) {
        this.context = context;
    }

    /** Returns all addresses of the host, IPv4 first; fails when there is none. Address literals are returned unchanged. */
    Future<List<String>> resolve(String host) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return Future.succeededFuture(List.of(host));
        }
        if (threads == null) {
            threads = context.owner().createSharedWorkerExecutor("nexusd-names", THREADS, 10, TimeUnit.MINUTES);
        }
        Future<List<String>> lookup =
                running.computeIfAbsent(host, first -> threads.executeBlocking(() -> addresses(host), false));
        return lookup.andThen(done -> running.remove(host, lookup));
    }

    private static List<String> addresses(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .map(InetAddress::getHostAddress)
                    .distinct()
                    .toList();
        } catch (UnknownHostException e) {
            throw new UnresolvedException(host, e);
        }
    }

    /**
     * Returns the endpoints of all hosts in the SRV records of the name, without hosts that have no address. Fails when there is
     * no endpoint.
     */
    Future<Set<Endpoint>> resolveService(String name) {
        return records(name).compose(records -> {
            List<Future<List<String>>> lookups =
                    records.stream().map(record -> resolve(record.host())).toList();
            return Future.join(lookups).transform(done -> {
                Set<Endpoint> endpoints = new LinkedHashSet<>();
                for (int i = 0; i < records.size(); i++) {
                    if (lookups.get(i).succeeded()) {
                        int port = records.get(i).port();
                        lookups.get(i).result().forEach(host -> endpoints.add(new Endpoint(host, port)));
                    }
                }
                return endpoints.isEmpty()
                        ? Future.failedFuture(new UnresolvedException(name, done.cause()))
                        : Future.succeededFuture(endpoints);
            });
        });
    }

    private Future<List<ServiceRecord>> records(String name) {
        Promise<List<ServiceRecord>> promise = Promise.promise();
        // Netty adds a final dot to the name of a question, and would then not try the search domains.
        DnsQuestion question = new DefaultDnsQuestion(name, DnsRecordType.SRV) {
            @Override
            public String name() {
                return name;
            }
        };
        resolver().resolveAll(question).addListener(result -> {
            @SuppressWarnings("unchecked")
            List<DnsRecord> answer = result.isSuccess() ? (List<DnsRecord>) result.getNow() : List.of();
            List<ServiceRecord> read = read(answer);
            context.runOnContext(v -> {
                if (read.isEmpty()) {
                    promise.fail(new UnresolvedException(name, result.cause()));
                } else {
                    promise.complete(read);
                }
            });
        });
        return promise.future();
    }

    private static List<ServiceRecord> read(List<DnsRecord> answer) {
        List<ServiceRecord> read = new ArrayList<>();
        for (DnsRecord record : answer) {
            if (record.type().equals(DnsRecordType.SRV) && record instanceof DnsRawRecord raw) {
                ServiceRecord.read(raw.content()).ifPresent(read::add);
            }
            ReferenceCountUtil.release(record);
        }
        return read;
    }

    void close() {
        if (threads != null) {
            threads.close();
        }
        if (resolver != null) {
            resolver.close();
        }
        if (group != null) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Created for the first SRV record. */
    private DnsNameResolver resolver() {
        if (resolver == null) {
            group = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("nexusd-dns", true), NioIoHandler.newFactory());
            resolver = new DnsNameResolverBuilder(group.next())
                    .datagramChannelType(NioDatagramChannel.class)
                    .socketChannelType(NioSocketChannel.class)
                    .maxQueriesPerResolve(MAX_QUERIES)
                    .queryTimeoutMillis(QUERY_TIMEOUT_MS)
                    .cnameCache(NoopDnsCnameCache.INSTANCE)
                    .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
                    .build();
        }
        return resolver;
    }

    /** The name has no address, or no name server answered. */
    static final class UnresolvedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnresolvedException(String host, Throwable cause) {
            super("the name '" + host + "' does not resolve", cause);
        }
    }
}
