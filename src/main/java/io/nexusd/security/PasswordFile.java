package io.nexusd.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The users of MQTT clients, read from the file {@code auth.passwords}: one {@code user:hash} in each line, as Mosquitto has them. Immutable. */
public final class PasswordFile {
    /** The credential of a caller with a password is this text and a fingerprint of the hash. */
    public static final String CREDENTIAL_PREFIX = "password:";

    private static final int MAX_PROBLEMS = 10;

    private final Map<String, PasswordHash> hashes;
    private final String text;

    /**
     * The result of reading a file.
     *
     * @param users those of its valid lines
     * @param problems one line each, without passwords
     * @param warnings the users that Mosquitto admits, and whose names cannot be principals
     */
    public record Parsed(PasswordFile users, List<String> problems, List<String> warnings) {
        public Parsed {
            problems = List.copyOf(problems);
            warnings = List.copyOf(warnings);
        }
    }

    private PasswordFile(Map<String, PasswordHash> hashes, String text) {
        this.hashes = hashes;
        this.text = text;
    }

    /**
     * Reads the text of a file.
     *
     * @param fileName the beginning of each problem
     */
    public static Parsed parse(String text, String fileName) {
        Map<String, PasswordHash> hashes = new HashMap<>();
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            // Files that were joined have their byte order marks in the middle.
            String line = stripped(lines.get(i).replace("\uFEFF", ""));
            String place = fileName + " line " + (i + 1) + ": ";
            try {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    add(line, hashes)
                            .filter(any -> warnings.size() < MAX_PROBLEMS)
                            .ifPresent(warning -> warnings.add(place + warning));
                }
            } catch (IllegalArgumentException e) {
                if (problems.size() < MAX_PROBLEMS) {
                    problems.add(place + e.getMessage());
                }
            }
        }
        return new Parsed(new PasswordFile(hashes, text), problems, warnings);
    }

    /** Also strips no-break spaces, which come with text that was copied from a web page. */
    private static String stripped(String text) {
        String plain = text.replace('\u00A0', ' ');
        int start = plain.length() - plain.stripLeading().length();
        return text.substring(start, start + plain.strip().length());
    }

    /** Returns a warning if the user is left out. */
    private static Optional<String> add(String line, Map<String, PasswordHash> hashes) {
        int colon = line.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("has no colon; each line is user:hash, as mosquitto_passwd writes it");
        }
        String user = stripped(line.substring(0, colon));
        String withoutSpaces = user.replaceAll("\\p{Zs}", "_");
        if (!PrincipalNames.isVisible(withoutSpaces)) {
            throw new IllegalArgumentException(
                    "the user name must have 1 to " + PrincipalNames.MAX_LENGTH + " visible characters or spaces");
        }
        PasswordHash hash = PasswordHash.parse(stripped(line.substring(colon + 1)));
        Optional<String> reserved = PrincipalNames.violation(withoutSpaces);
        if (reserved.isEmpty() && hashes.putIfAbsent(user, hash) != null) {
            throw new IllegalArgumentException("the user '" + user + "' has an earlier line; remove one of them");
        }
        return reserved.map(rule -> "the user '" + user + "' cannot log in: the name " + rule);
    }

    /**
     * Returns the users that a changed file still has with the same hash; this instance if nothing differs. An invalid file without users, or
     * one that is only the beginning of this file, takes nothing away.
     */
    public PasswordFile limitedTo(Parsed changed) {
        PasswordFile other = changed.users();
        if (!changed.problems().isEmpty() && (other.isEmpty() || text.startsWith(other.text))) {
            return this;
        }
        Map<String, PasswordHash> kept = new HashMap<>(hashes);
        kept.entrySet().retainAll(other.hashes.entrySet());
        return kept.size() == hashes.size() ? this : new PasswordFile(kept, text);
    }

    public boolean isEmpty() {
        return hashes.isEmpty();
    }

    public boolean has(String user) {
        return hashes.containsKey(user);
    }

    /** The hash to compare with. An unknown user gets that of another, so that the time of a refusal does not tell which users exist. */
    public Optional<PasswordHash> hashFor(String user) {
        return Optional.ofNullable(hashes.get(user))
                .or(() -> hashes.values().stream().findAny());
    }

    /** The caller whose password has matched a hash; empty unless that is the hash of the user. */
    public Optional<Caller> caller(String user, PasswordHash matched, Caller connection) {
        return Optional.ofNullable(hashes.get(user))
                .filter(matched::equals)
                .map(hash -> new Caller(
                        user,
                        Caller.Proof.PASSWORD,
                        connection.address(),
                        connection.local(),
                        Set.of(),
                        CREDENTIAL_PREFIX + hash.fingerprint(),
                        Caller.NEVER));
    }

    /** Whether the password with which a caller was admitted is still that of its user. */
    boolean accepts(Caller caller) {
        PasswordHash hash = hashes.get(caller.principal());
        return hash != null && caller.credential().equals(CREDENTIAL_PREFIX + hash.fingerprint());
    }
}
