package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.TokenFile.StaticToken;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    private static final String FIRST = "nxd_first";
    private static final String SECOND = "nxd_second";
    private static final String HASH = TokenFile.hash(FIRST);

    private static TokenFile file(String text) {
        TokenFile.Parsed parsed = TokenFile.parse(text, "tokens.yaml");
        assertThat(parsed.problems()).isEmpty();
        return parsed.tokens().orElseThrow();
    }

    private static List<String> problems(String text) {
        TokenFile.Parsed parsed = TokenFile.parse(text, "tokens.yaml");
        assertThat(parsed.tokens()).isEmpty();
        return parsed.problems();
    }

    private static long ms(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    @Test
    void shouldFindTokensByTheirHashes() {
        TokenFile file = file("""
                gw-1: [%s, %s]
                spiffe://prod/ns/iot/sa/gw: {tokens: [%s], expires: 2027-01-31T00:00:00Z, roles: [ops, Domain Admins]}
                """.formatted(HASH, TokenFile.hash(SECOND), TokenFile.hash("third")));
        String credential = "token:" + HASH.substring(7, 23);
        assertThat(file.find(FIRST)).contains(new StaticToken("gw-1", Set.of(), credential, Caller.NEVER));
        assertThat(file.find(SECOND).orElseThrow().principal()).isEqualTo("gw-1");
        StaticToken third = file.find("third").orElseThrow();
        assertThat(third.principal()).isEqualTo("spiffe://prod/ns/iot/sa/gw");
        assertThat(third.roles()).containsExactlyInAnyOrder("ops", "Domain Admins");
        assertThat(third.expiresAtMs()).isEqualTo(ms("2027-01-31T00:00:00Z"));
        assertThat(file.find("nxd_other")).isEmpty();
        assertThat(file.find("")).isEmpty();
        assertThat(file.find(HASH)).isEmpty();
    }

    @Test
    void shouldEndATokenAtTheEarlierOfTwoExpiries() {
        TokenFile file = file("""
                gw-1:
                  expires: 2027-01-31
                  tokens:
                    - {token: %s, expires: 2026-12-31T00:00:00Z}
                    - {token: %s, expires: 2028-12-31T00:00:00Z}
                """.formatted(
                        HASH, TokenFile.hash(SECOND).toUpperCase(Locale.ROOT).replace("SHA", "sha")));
        assertThat(file.find(FIRST).orElseThrow().expiresAtMs()).isEqualTo(ms("2026-12-31T00:00:00Z"));
        assertThat(file.find(SECOND).orElseThrow().expiresAtMs()).isEqualTo(ms("2027-01-31T00:00:00Z"));
    }

    @Test
    void shouldShowWhichCredentialsWereRevoked() {
        String credential =
                file("gw-1: [" + HASH + "]").find(FIRST).orElseThrow().credential();
        TokenFile changed = file("gw-1: {tokens: [" + HASH + "], roles: [ops]}");
        assertThat(changed.current(credential).orElseThrow().roles()).containsExactly("ops");
        TokenFile revoked = file("gw-1:\n#  - " + HASH);
        assertThat(revoked.current(credential)).isEmpty();
        assertThat(revoked.find(FIRST)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# no tokens\n", "~", "{}", "gw-1:", "gw-1: []", "gw-1: {roles: [ops]}"})
    void shouldAcceptFilesWithoutTokens(String text) {
        assertThat(file(text).find(FIRST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`gw-1: [H]\ngw-2: [H]`|2: the same token as in line 1",
                "gw-1: [H, H]|1: the same token",
                "`gw-1: [H]\ngw-1: []`|2: the principal 'gw-1' is set twice, first in line 1",
                "gw-1: H|1: the tokens are not a list",
                "gw-1: [sha256:12]|1: a token must be 'sha256:' and 64 hexadecimal digits",
                "gw-1: [[H]]|1: a token must be 'sha256:'",
                "gw-1: [{expires: 2027-01-31T00:00:00Z}]|1: a token must be 'sha256:'",
                "gw-1: [E]|1: the SHA-256 of an empty token",
                "gw-1: {tokens: [H], role: [ops]}|1: an unknown key; the keys here are expires, roles, tokens",
                "gw-1: {tokens: [H], tokens: []}|1: 'tokens' is set twice",
                "`gw-1:\n  tokens: [H]\n  expires: 2027-02-30`|3: 'expires' is '2027-02-30'; write a time with its zone",
                "gw-1: {expires: +999999999-01-01T00:00:00Z}|1: 'expires' is",
                "gw-1: {expires: [1]}|1: 'expires' is",
                "gw-1: {roles: ops}|1: the roles are not a list",
                "gw-1: {roles: ['role:ops']}|1: 'role:ops' is not the name of a role",
                "gw-1: {roles: ['']}|1: '' is not the name of a role",
                "anonymous: [H]|1: the principal 'anonymous' has a meaning of its own",
                "'*': [H]|1: the principal '*' has a meaning of its own",
                "role:ops: [H]|1: the principal 'role:ops' has a meaning of its own",
                "gw 1: [H]|1: the principal 'gw 1' must have 1 to 253 visible characters",
                "'': [H]|1: the principal '' must have",
                "\"a\\nb\": [H]|1: the principal 'a?b' must have",
                "\"a\\u200bb\": [H]|1: the principal",
                "`? [a]\n: [H]`|1: the name of a principal is not a text",
                "- H|1: is not a mapping",
                "gw-1: [H|1: column 79: is not valid YAML",
                "`a:\n\ttokens: [H]`|2: column 1: is not valid YAML; replace tabs by spaces",
                "`a: &a [H]\nb: *a`|is not valid YAML, or has aliases",
                "`a: [H]\n---\nb: []`|2: column",
                "a: \"\\UFFFFFFFF\"|is not valid YAML",
                "`%YAML 99999999999.1\n---\na: []`|is not valid YAML",
                "a: [[[[[[[[[[[[]]]]]]]]]]]]|is not valid YAML"
            })
    void shouldReportProblemsWithLineAndRemedy(String text, String problem) {
        String file = text.replace("H", HASH).replace("[E]", "[" + TokenFile.hash("") + "]");
        assertThat(problems(file))
                .singleElement()
                .asString()
                .startsWith("tokens.yaml:")
                .contains(problem)
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gw-1: [TOKEN]",
                "gw-1: TOKEN",
                "gw-1:\n  - token: TOKEN",
                "gw-1: {tokens: TOKEN}",
                "gw-1: {TOKEN}",
                "gw-1: {TOKEN: 1, TOKEN: 2}",
                "gw-1: {expires: TOKEN}",
                "gw-1: {roles: [role:TOKEN]}",
                "TOKEN: gw-1",
                "TOKEN x: [gw-1]",
                "TOKEN: []\nTOKEN: []",
                "gw-1: [*TOKEN]",
                "gw-1: [&TOKEN",
                "gw-1: !TOKEN!x []",
                "gw-1: [sha256:TOKEN]",
                "- TOKEN",
                "TOKEN"
            })
    void shouldNeverShowATokenInClear(String text) {
        String token = TokenFile.newToken(new SecureRandom());
        assertThat(problems(text.replace("TOKEN", token)))
                .isNotEmpty()
                .noneMatch(problem -> problem.contains(token.substring(4)));
    }

    @Test
    void shouldNameTheRemedyForATokenInClear() {
        assertThat(problems("gw-1:\n  - nxd_abc\n  - secret"))
                .containsExactly(
                        "tokens.yaml:2: a token in clear; write its SHA-256 as 'nexusd token new' prints it",
                        "tokens.yaml:3: a token in clear; write its SHA-256 as 'nexusd token new' prints it");
    }

    @Test
    void shouldLimitTheFileAndTheProblems() {
        String many = IntStream.range(0, 14_000)
                .mapToObj(i -> TokenFile.hash("token " + i))
                .collect(Collectors.joining(",", "gw-1: [", "]"));
        assertThat(file(many).find("token 13999")).isPresent();
        assertThat(problems(many + " ".repeat(1 << 20)))
                .singleElement()
                .asString()
                .contains("1048576 bytes");
        assertThat(problems("gw-1: [" + "a,".repeat(1000) + "a]"))
                .hasSize(101)
                .last()
                .isEqualTo("tokens.yaml: has 901 more problems");
    }

    @Test
    void shouldMakeTokensOf256Bits() {
        SecureRandom random = new SecureRandom();
        String token = TokenFile.newToken(random);
        assertThat(token).matches("nxd_[A-Za-z0-9_-]{43}").isNotEqualTo(TokenFile.newToken(random));
        assertThat(TokenFile.hash("abc"))
                .isEqualTo("sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-31 00:00:00Z",
                "2027-01-31T00:00:00+0000",
                "2027-01-31 01:00:00+01",
                "2027-01-30 19:00:00.000 -05:00",
                "2027-01-31t00:00z",
                "2027-01-31 00:00:00 UTC",
                "2027-01-31 01:00:00 +0100 CET",
                "2027-01-31T00:00:00,000000000+00:00"
            })
    void shouldReadTimesAsToolsWriteThem(String time) {
        TokenFile file = TokenFile.parse("a:\n  tokens: [" + TokenFile.hash(FIRST) + "]\n  expires: " + time, "f")
                .tokens()
                .orElseThrow();
        assertThat(file.find(FIRST).orElseThrow().expiresAtMs()).isEqualTo(ms("2027-01-31T00:00:00Z"));
    }

    @Test
    void shouldWarnOfAnEmptyExpiry() {
        TokenFile.Parsed parsed = TokenFile.parse(
                "a:\n  expires:\n  tokens:\n    - {token: '" + TokenFile.hash("t") + "', expires: ~}\nb: {tokens: []}",
                "tokens.yaml");
        assertThat(parsed.tokens()).isPresent();
        assertThat(parsed.warnings())
                .map(warning -> warning.split(",", -1)[0])
                .containsExactly("tokens.yaml:2: 'expires' is empty", "tokens.yaml:4: 'expires' is empty");
    }
}
