package io.nexusd.security;

import java.util.regex.Pattern;

/** Keeps keys and tokens out of messages, where a user has given one in place of a path or a name. */
public final class Secrets {
    private static final String HIDDEN = "(hidden)";

    /** Private keys in PEM, also split into words or encoded again as in a Kubernetes Secret; their bodies; tokens; NATS seeds. */
    private static final Pattern KNOWN = Pattern.compile("(?s)(-----BEGIN [A-Z ]*)?(KEY|SEED|JWT)-----(?!\\)).*"
            + "|(?<![\\w/])(LS0tLS1CRUdJT|MI[IGH]|MHcCAQ|MC4CAQ|MEECAQ)[\\w+/]{40}[\\w+/=\\s]*"
            + "|\\bnxd_[\\w-]{40}\\S*|\\beyJ[\\w-]{10,}\\.\\S*|\\bS[UAO][A-Z2-7]{56}");

    /** Random bytes in hexadecimal or base64. Unlike most paths, the latter have digits and both cases, and no dot. */
    private static final Pattern RANDOM = Pattern.compile(
            "(?s)nxd_[^./]*|\\p{XDigit}{32,}|[\\w+/\\s-]{20,}=+\\s*|(?!/)(?=.*\\d)(?=.*[a-z])(?=.*[A-Z])[\\w+/=\\s-]{40,}");

    /** An option of a client library, as a member of a JSON object. */
    private static final Pattern OPTION = Pattern.compile(
            "(?i)((?:password|secret|token|jaas\\.config|keystore\\.key|user\\.info)\"\\s*:\\s*)\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"?");

    private Secrets() {}

    /** Returns a text without the keys and tokens of known forms in it. */
    public static String hidden(String text) {
        return KNOWN.matcher(OPTION.matcher(text).replaceAll("$1\"" + HIDDEN + "\""))
                .replaceAll(HIDDEN);
    }

    /** Returns a value that should be a path or a name, unless it looks like a secret. */
    public static String hiddenValue(String value) {
        return KNOWN.matcher(value).find() || RANDOM.matcher(value).matches() ? HIDDEN : value;
    }
}
