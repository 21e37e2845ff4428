package io.nexusd.config.schema;

import io.nexusd.model.IpAddress;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Validates host names and IP addresses, without DNS queries. */
public final class Hosts {
    private static final int MAX_NAME_LENGTH = 253;
    private static final String LABEL = "[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?";
    private static final Pattern NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*\\.?");
    /** A name whose last label is a number can only be a mistyped IPv4 address. */
    private static final Pattern ENDS_IN_NUMBER = Pattern.compile("(.*\\.)?[0-9]+\\.?");

    private Hosts() {}

    public static boolean isHost(String text) {
        return isIp(text)
                || (text.length() <= MAX_NAME_LENGTH
                        && NAME.matcher(text).matches()
                        && !ENDS_IN_NUMBER.matcher(text).matches());
    }

    static boolean isIp(String text) {
        return IpAddress.parse(text).isPresent();
    }

    /** True if the scope of an IPv6 multicast group (RFC 7346) is reserved or limited to the interface. */
    static boolean isHostLocal(IpAddress group) {
        int scope = group.bytes()[1] & 15;
        return scope < 2 || scope == 15;
    }

    /** True if listeners on both addresses cannot use the same port. Host names other than localhost are compared as text. */
    public static boolean overlap(String one, String other) {
        byte[] bytes = bytes(one);
        byte[] otherBytes = bytes(other);
        // Sockets are dual-stack: the wildcard address of either family takes the port in both.
        return isZero(bytes)
                || isZero(otherBytes)
                || (bytes.length == 0 ? one.equalsIgnoreCase(other) : Arrays.equals(bytes, otherBytes));
    }

    /** Returns the address in network order, empty for a name other than localhost. */
    private static byte[] bytes(String host) {
        String ip = host.equalsIgnoreCase("localhost") ? "127.0.0.1" : host;
        return IpAddress.parse(ip).map(IpAddress::bytes).orElse(new byte[0]);
    }

    private static boolean isZero(byte[] bytes) {
        return bytes.length > 0 && Arrays.equals(bytes, new byte[bytes.length]);
    }
}
