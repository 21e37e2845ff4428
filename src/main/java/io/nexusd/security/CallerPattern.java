package io.nexusd.security;

import io.nexusd.telemetry.SafeText;
import java.util.Optional;
import java.util.Set;

/**
 * An entry of {@code who} in an access rule, or a member of a role.
 *
 * @param text {@code *} for every authenticated caller, {@code anonymous} for callers without a credential, {@code role:} with a name, or
 *     a principal. In a principal with a {@code /}, each {@code *} stands for any run of characters other than {@code /}. In other
 *     principals with a {@code :}, it stands for characters other than {@code :} and {@code /}.
 */
record CallerPattern(String text) {
    private static final String AUTHENTICATED = "*";
    private static final String ROLE = "role:";

    /** The rule that an entry breaks, with the remedy; empty when it is valid. */
    static Optional<String> problemWith(String text) {
        String shown = "'" + SafeText.of(text) + "'";
        if (!text.equals(text.strip()) || text.chars().anyMatch(Character::isISOControl)) {
            return Optional.of(shown + " begins or ends with a blank or has a control character; remove it");
        }
        boolean isWildcardAllowed = text.indexOf('/') >= 0 || text.indexOf(':') >= 0 || text.equals(AUTHENTICATED);
        return text.indexOf('*') < 0 || isWildcardAllowed
                ? Optional.empty()
                : Optional.of(
                        shown
                                + " has a '*', which is a wildcard only in names with '/' or ':'; list the names, or use a role");
    }

    boolean isRole() {
        return text.startsWith(ROLE);
    }

    /** 2 for the name of one principal, 1 for a role or a name with a wildcard, 0 for every caller. */
    int specificity() {
        if (text.equals(AUTHENTICATED)) {
            return 0;
        }
        return isRole() || text.indexOf('*') >= 0 ? 1 : 2;
    }

    /** The name of the role, if this is one. */
    String role() {
        return text.substring(ROLE.length());
    }

    /** Whether the pattern includes a caller who has these roles. */
    boolean matches(Caller caller, Set<String> roles) {
        if (isRole()) {
            return roles.contains(role());
        }
        if (text.equals(Caller.ANONYMOUS)) {
            return caller.isAnonymous();
        }
        return !caller.isAnonymous() && (text.equals(AUTHENTICATED) || matches(text, caller.principal()));
    }

    /**
     * Whether a pattern matches a principal. Only the last wildcard is ever extended: an earlier one cannot help, since a later one takes the
     * same characters and no wildcard passes a separator.
     */
    private static boolean matches(String pattern, String principal) {
        String separators = pattern.indexOf('/') >= 0 ? "/" : ":/";
        int p = 0;
        int i = 0;
        int afterWildcard = -1;
        int wildcardEnd = 0;
        while (i < principal.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                p++;
                afterWildcard = p;
                wildcardEnd = i;
            } else if (p < pattern.length() && pattern.charAt(p) == principal.charAt(i)) {
                p++;
                i++;
            } else if (afterWildcard >= 0 && separators.indexOf(principal.charAt(wildcardEnd)) < 0) {
                wildcardEnd++;
                i = wildcardEnd;
                p = afterWildcard;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }
}
