package io.nexusd.mesh.dialer;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.nexusd.model.Endpoint;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves names to all their addresses. Nothing is cached, neither addresses nor failures. Uses the hosts file, the name servers
 * and the search domains of the system, as they are at each look-up. Runs queries on a thread of its own and completes on the
 * event loop of the given context.
 */
final class Resolver {
    private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);

    /** Timeout after which a query is repeated or sent to the next name server. */
    private static final int QUERY_TIMEOUT_MS = 1_000;

    /** The most queries of one look-up, over all name servers and search domains. */
    private static final int MAX_QUERIES = 16;

    /** How long a replaced resolver stays open for its outstanding queries. */
    private static final long RETIRE_AFTER_MS = 10_000;

    private final Context context;
    private NameFiles files = NameFiles.UNREAD;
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
        return refreshed().compose(v -> {
            List<InetAddress> known = files.addressesOf(host);
            return known.isEmpty() ? ask(host) : Future.succeededFuture(texts(known));
        });
    }

    private static List<String> texts(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).distinct().toList();
    }

    /** Reads the files of the system. Changed name servers are used from the next query on. */
    private Future<Void> refreshed() {
        NameFiles before = files;
        return context.executeBlocking(before::refreshed)
                .onSuccess(read -> {
                    if (read == before) {
                        return;
                    }
                    if (!read.servers().equals(files.servers())) {
                        retire();
                    }
                    files = read;
                })
                .mapEmpty();
    }

    private void retire() {
        DnsNameResolver retired = resolver;
        resolver = null;
        if (retired != null) {
            LOG.info("name servers changed");
            context.owner().setTimer(RETIRE_AFTER_MS, timer -> retired.close());
        }
    }

    private Future<List<String>> ask(String host) {
        Promise<List<String>> addresses = Promise.promise();
        resolver()
                .resolveAll(host)
                .addListener(result -> context.runOnContext(v -> {
                    if (result.isSuccess()) {
                        @SuppressWarnings("unchecked")
                        List<InetAddress> found = (List<InetAddress>) result.getNow();
                        addresses.complete(texts(found));
                    } else {
                        addresses.fail(new UnresolvedException(host, result.cause()));
                    }
                }));
        return addresses.future();
    }

    /**
     * Returns the endpoints of all hosts in the SRV records of the name, without hosts that have no address. Fails when there is
     * no endpoint.
     */
    Future<Set<Endpoint>> resolveService(String name) {
        return refreshed().compose(v -> records(searched(name), 0, name)).compose(records -> {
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

    private Future<List<ServiceRecord>> records(List<String> names, int index, String original) {
        Promise<List<ServiceRecord>> promise = Promise.promise();
        DnsNameResolver current = resolver();
        current.resolveAll(new DefaultDnsQuestion(names.get(index), DnsRecordType.SRV))
                .addListener(result -> {
                    @SuppressWarnings("unchecked")
                    List<DnsRecord> answer = result.isSuccess() ? (List<DnsRecord>) result.getNow() : List.of();
                    List<ServiceRecord> read = read(answer);
                    context.runOnContext(v -> {
                        if (read.isEmpty()) {
                            promise.fail(new UnresolvedException(original, result.cause()));
                        } else {
                            promise.complete(read);
                        }
                    });
                });
        return index + 1 < names.size()
                ? promise.future().recover(e -> records(names, index + 1, original))
                : promise.future();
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

    /** The name itself and within each search domain. A name that ends in a dot is complete. */
    private List<String> searched(String name) {
        List<String> names = new ArrayList<>(List.of(name));
        if (!name.endsWith(".")) {
            files.servers().searchDomains().forEach(domain -> names.add(name + "." + domain));
        }
        return names;
    }

    void close() {
        if (resolver != null) {
            resolver.close();
        }
        if (group != null) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Created at the first look-up; a node that uses only multicast needs none. */
    private DnsNameResolver resolver() {
        if (resolver == null) {
            if (group == null) {
                group = new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("nexusd-dns", true), NioIoHandler.newFactory());
            }
            NameFiles.Servers servers = files.servers();
            resolver = new DnsNameResolverBuilder(group.next())
                    .datagramChannelType(NioDatagramChannel.class)
                    .socketChannelType(NioSocketChannel.class)
                    .nameServerProvider(new SequentialDnsServerAddressStreamProvider(servers.addresses()))
                    .searchDomains(servers.searchDomains())
                    .ndots(servers.ndots())
                    .maxQueriesPerResolve(MAX_QUERIES)
                    // The hosts file is read at each look-up; this resolver would read it only once.
                    .hostsFileEntriesResolver((name, types) -> null)
                    .queryTimeoutMillis(QUERY_TIMEOUT_MS)
                    .resolvedAddressTypes(ResolvedAddressTypes.IPV4_PREFERRED)
                    // A host may be reachable only at addresses of the other family.
                    .completeOncePreferredResolved(false)
                    .resolveCache(NoopDnsCache.INSTANCE)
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
