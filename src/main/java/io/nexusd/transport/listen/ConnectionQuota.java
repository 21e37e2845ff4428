package io.nexusd.transport.listen;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Quota;
import io.nexusd.security.Refusal;
import io.nexusd.security.Usage;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Counts a connection for each principal that calls on it, until it is closed. With access rules all principals are counted, so that a new
 * limit includes open connections. To be called on the event loop of the connection.
 */
public final class ConnectionQuota {
    private static final AttributeKey<Set<String>> PRINCIPALS = AttributeKey.valueOf("nexusd.counted-principals");

    /** A proxy may call for any number of principals. The latest ones count. */
    private static final int MAX_PRINCIPALS = 100;

    private ConnectionQuota() {}

    /**
     * Returns the refusal of a caller for whom this connection is one too many; empty if it is counted.
     *
     * @param replaced the number of connections of the principal that end because of this one
     */
    public static Optional<Refusal> admit(Channel channel, Caller caller, Access access, Usage usage, int replaced) {
        if (!access.hasRules()) {
            return Optional.empty();
        }
        Set<String> counted = channel.attr(PRINCIPALS).get();
        if ((counted != null && counted.contains(caller.principal())) || !channel.isOpen()) {
            return Optional.empty();
        }
        Optional<Quota.Limit> limit = access.limit(caller, Quota.CONNECTIONS);
        if (!usage.connect(
                caller.principal(), limit.map(found -> found.value() + replaced).orElse(Long.MAX_VALUE))) {
            return limit.map(reached -> reached.refusal(caller));
        }
        Set<String> principals = counted == null ? begin(channel, usage) : counted;
        principals.add(caller.principal());
        if (principals.size() > MAX_PRINCIPALS) {
            String oldest = principals.iterator().next();
            principals.remove(oldest);
            usage.disconnect(oldest);
        }
        return Optional.empty();
    }

    /** Whether a connection counts for any principal. */
    public static boolean isCounted(Channel channel) {
        return channel.attr(PRINCIPALS).get() != null;
    }

    private static Set<String> begin(Channel channel, Usage usage) {
        Set<String> principals = new LinkedHashSet<>(2);
        channel.attr(PRINCIPALS).set(principals);
        channel.closeFuture().addListener(closed -> principals.forEach(usage::disconnect));
        return principals;
    }
}
