package io.nexusd.security;

import java.util.Optional;

/** The rules for the names that credentials state. Only visible characters are allowed, because the names appear in logs and in access rules. */
final class PrincipalNames {
    static final String ROLE_PREFIX = "role:";
    static final int MAX_LENGTH = 253;

    private PrincipalNames() {}

    /** Returns the rule that the name of a principal violates, to be read after the name. */
    static Optional<String> violation(String name) {
        if (!isVisible(name)) {
            return Optional.of("must have 1 to " + MAX_LENGTH + " visible characters and no spaces");
        }
        if (name.equals(Caller.ANONYMOUS) || name.equals("*") || name.startsWith(ROLE_PREFIX)) {
            return Optional.of("has a meaning of its own in access rules; choose another name");
        }
        return Optional.empty();
    }

    /** Whether a text can be the name of a role. Groups of directories may have spaces in their names. */
    static boolean isRole(String text) {
        return !text.isBlank() && isVisible(text.replace(' ', '_'));
    }

    static boolean isVisible(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_LENGTH
                && text.codePoints().allMatch(PrincipalNames::isVisible);
    }

    private static boolean isVisible(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
