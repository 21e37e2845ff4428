package io.nexusd.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines were written by mosquitto_passwd 2.0.11. */
class PasswordFileTest {
    private static final String ALICE =
            "alice:$7$101$t+K+IG4Pe/0p5XxI$ziuEnT1M/KYnHGg+BdrcqnScTtRH8HUH3Fu3jncN5Lu/WXGCWxP0yiVSiK0XinGDZYmq1EC3oTi1ZpK7R5IHPA==";
    private static final String BOB =
            "bob@home:$6$OtulFPi5EZuh0LHS$mKrEMl6vKK5AVY44bP1KeNQPWQN2YhzMn8dM0wU2kFLjRvAhKScYC7xD5uC7CY8+MV5rEkz2ea5uDNAxvyMuIQ==";
    private static final String EMPTY =
            "empty:$7$101$rZgkWUqhJ9lqxmsA$J1wi6taJcYQZAJemb3Z9zjYLbkh+fVoSK+Wtup6B9uwo5Mzq+l7/96tlerEdpMGkXU+A/rJ/40gbklLFVY908w==";
    private static final Caller CONNECTION = Caller.anonymous("127.0.0.1:1", true);

    private static PasswordFile.Parsed parse(String... lines) {
        return PasswordFile.parse(String.join("\n", lines), "passwd");
    }

    private static boolean admits(PasswordFile file, String user, String password) {
        return file.hashFor(user)
                .filter(hash -> hash.matches(password.getBytes(UTF_8)))
                .flatMap(hash -> file.caller(user, hash, CONNECTION))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "alice, s\u00e9cret 1, true",
        "alice, secret 1, false",
        "alice, '', false",
        "Alice, s\u00e9cret 1, false",
        "bob@home, hunter2, true",
        "bob@home, hunter3, false",
        "empty, '', true"
    })
    void shouldCheckBothKindsOfHash(String user, String password, boolean isAdmitted) {
        assertThat(admits(parse(ALICE, BOB, EMPTY).users(), user, password)).isEqualTo(isAdmitted);
    }

    @Test
    void shouldNotAdmitAnUnknownUserWithThePasswordOfAnother() {
        assertThat(admits(parse(BOB).users(), "mallory", "hunter2")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\r\n", "# users\r\r%s\r", "\n  %s\t \n\n", "# joined\n\uFEFF%s"})
    void shouldReadWhatEditorsSave(String form) {
        PasswordFile.Parsed parsed = parse(form.replace("%s", BOB));
        assertThat(parsed.problems()).isEmpty();
        assertThat(admits(parsed.users(), "bob@home", "hunter2")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "carol:hunter2, mosquitto_passwd -U",
        "hunter2, no colon",
        "carol:$argon2id$v=19$hunter2, sha512-pbkdf2",
        "carol:$7$101$c2FsdA==$hunter2, damaged",
        ":$6$hunter2, visible characters"
    })
    void shouldNameTheLineAndTheRemedyButNoPassword(String line, String rule) {
        assertThat(parse(ALICE, line).problems())
                .singleElement()
                .asString()
                .startsWith("passwd line 2: ")
                .contains(rule)
                .doesNotContain("hunter2");
    }

    @Test
    void shouldRefuseARepeatedUserAndEndlessHashing() {
        assertThat(parse(BOB, BOB).problems()).singleElement().asString().contains("'bob@home' has an earlier line");
        assertThat(parse(ALICE.replace("$101$", "$999999999$")).problems())
                .singleElement()
                .asString()
                .contains("999999999 iterations");
    }

    @Test
    void shouldOnlyTakeUsersAwayWhenAReloadIsRejected() {
        PasswordFile before = parse(ALICE, BOB).users();
        PasswordFile limited = before.limitedTo(parse(BOB, "broken", EMPTY));
        assertThat(List.of("alice", "bob@home", "empty"))
                .filteredOn(limited::has)
                .containsExactly("bob@home");
        assertThat(before.limitedTo(parse(ALICE, BOB.substring(0, 30)))).isSameAs(before);
        assertThat(before.limitedTo(parse("")).isEmpty()).isTrue();
    }

    @Test
    void shouldAdmitNamesWithSpacesAndLeaveOutReservedOnes() {
        List<String> names = List.of("living room", "salle\u00A0B", "anonymous");
        PasswordFile.Parsed parsed =
                parse(names.stream().map(name -> BOB.replace("bob@home", name)).toArray(String[]::new));
        assertThat(parsed.problems()).isEmpty();
        assertThat(names)
                .filteredOn(name -> admits(parsed.users(), name, "hunter2"))
                .isEqualTo(names.subList(0, 2));
        assertThat(parsed.warnings()).singleElement().asString().contains("line 3", "meaning of its own");
    }
}
