package io.nexusd.model;

/** The names of sidecar certificates: {@code spiffe://nexusd.local/CLUSTER/sidecar/NAME}. Such a name is both a role and a principal. */
public final class SidecarNames {
    private static final String DOMAIN = "spiffe://nexusd.local/";

    /** Precedes any other name in the identity of a restricted sidecar, so that a node recognizes it without its certificate. */
    private static final String DECLARED = "sidecar:";

    private SidecarNames() {}

    /** The certificate name that a restricted sidecar with this principal states. */
    public static String stated(String principal) {
        return isOfSidecar(principal) ? principal : DECLARED + principal;
    }

    /** Whether a node that states this certificate name is a restricted sidecar. */
    public static boolean isRestricted(String stated) {
        return isOfSidecar(stated) || stated.startsWith(DECLARED);
    }

    /** The name in the certificate of a node that states this one. */
    public static String principal(String stated) {
        return stated.startsWith(DECLARED) ? stated.substring(DECLARED.length()) : stated;
    }

    public static boolean isOfSidecar(String name) {
        return name.startsWith(DOMAIN) && name.startsWith("/sidecar/", name.indexOf('/', DOMAIN.length()));
    }
}
