package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.Caller.Proof;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerPatternTest {
    private static final Caller ANONYMOUS = Caller.anonymous("127.0.0.1:1", true);

    @ParameterizedTest
    @CsvSource({
        "gw-1, gw-1, true",
        "gw-1, gw-12, false",
        "gw-1, GW-1, false",
        "*, gw-1, true",
        "*, spiffe://prod/ns/iot/sa/gw, true",
        "spiffe://prod/ns/iot/sa/*, spiffe://prod/ns/iot/sa/gw, true",
        "spiffe://prod/ns/iot/sa/*, spiffe://prod/ns/iot/sa/gw/x, false",
        "spiffe://prod/ns/iot/sa/*, spiffe://prod/ns/web/sa/gw, false",
        "spiffe://prod/ns/*/sa/gw-*, spiffe://prod/ns/iot/sa/gw-1, true",
        "spiffe://prod/ns/*/sa/gw-*, spiffe://prod/ns/iot/x/sa/gw-1, false",
        "spiffe://*, spiffe://prod/ns, false",
        "system:serviceaccount:iot:*, system:serviceaccount:iot:gw, true",
        "system:serviceaccount:iot:*, system:serviceaccount:iot2:gw, false",
        "system:*:gw, system:serviceaccount:iot:gw, false",
        "anonymous, anonymous, false",
        "role:gw, role:gw, false",
    })
    void shouldMatchPrincipals(String pattern, String principal, boolean expected) {
        assertThat(matches(pattern, principal)).isEqualTo(expected);
    }

    @Test
    void shouldMatchAnonymousCallersByTheirNameOnly() {
        assertThat(new CallerPattern("anonymous").matches(ANONYMOUS, Set.of())).isTrue();
        assertThat(new CallerPattern("*").matches(ANONYMOUS, Set.of())).isFalse();
        Caller named = new Caller("gw-1", Proof.NONE, "127.0.0.1:1", true);
        assertThat(new CallerPattern("gw-1").matches(named, Set.of())).isFalse();
    }

    @Test
    void shouldMatchLikeARegularExpression() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 50_000; i++) {
            String pattern = "/" + text(random, "ab/**");
            String principal = "/" + text(random, "ab/");
            boolean expected = Pattern.matches(pattern.replace("*", "[^/]*"), principal);
            assertThat(matches(pattern, principal))
                    .as("seed %d: %s matches %s", seed, pattern, principal)
                    .isEqualTo(expected);
        }
    }

    private static boolean matches(String pattern, String principal) {
        Caller caller = new Caller(principal, Proof.TOKEN, "127.0.0.1:1", true);
        return new CallerPattern(pattern).matches(caller, Set.of());
    }

    private static String text(Random random, String alphabet) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(8); i > 0; i--) {
            text.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return text.toString();
    }
}
