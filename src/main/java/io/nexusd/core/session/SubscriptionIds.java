package io.nexusd.core.session;

import io.nexusd.model.Crc64;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Utf8Order;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The generator of subscription ids, {@code sub-{cluster}-{client_id}-{topic_hash}-{random}}. Without authentication, the id is all that an
 * application needs to end or resume a subscription, so it must not be predictable: the random part has 128 bits from the system's secure
 * generator. They follow a byte whose highest bit marks the member of a group, so that a node recognizes one even if it does not know the
 * id.
 */
public final class SubscriptionIds {
    private static final int RANDOM_BYTES = 17;
    private static final int MEMBER_BIT = 0x80;
    private static final Pattern ISSUED = Pattern.compile("sub-.*-[0-9a-f]{16}-[0-9a-f]{34}");
    private static final Pattern OF_MEMBER = Pattern.compile("sub-.*-[0-9a-f]{16}-[89a-f][0-9a-f]{33}");

    private final SecureRandom random;

    public SubscriptionIds(SecureRandom random) {
        this.random = random;
    }

    /**
     * Returns an id that was never used.
     *
     * @param group the group of the subscription, empty for none
     */
    public String next(String cluster, String clientId, List<String> filters, String group) {
        TreeSet<String> interest = new TreeSet<>(Utf8Order.INSTANCE);
        filters.forEach(filter -> interest.add(group.isEmpty() ? filter : new SharedFilter(group, filter).interest()));
        byte[] unique = new byte[RANDOM_BYTES];
        random.nextBytes(unique);
        unique[0] = (byte) (group.isEmpty() ? unique[0] & ~MEMBER_BIT : unique[0] | MEMBER_BIT);
        return "sub-" + cluster + "-" + (clientId.isEmpty() ? "anonymous" : clientId) + "-"
                + String.format("%016x", Crc64.ofLines(interest)) + "-"
                + HexFormat.of().formatHex(unique);
    }

    /** Whether an id belongs to a member of a group, on this node or another. */
    public static boolean isOfMember(String id) {
        return OF_MEMBER.matcher(id).matches();
    }

    /** Whether a node has made an id, as opposed to an application. */
    static boolean isIssued(String id) {
        return ISSUED.matcher(id).matches();
    }
}
