package io.nexusd.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.TokenFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands {@code acl test} and {@code token new}. */
class AccessCommandsTest {
    private static final String RULES = """
            rules:
              - {who: [gw-1], allow: [publish, subscribe], topics: ["a/#"], groups: [workers]}
              - {who: ["role:ops"], allow: [admin]}
              - {who: ["*"], deny: [publish], topics: ["a/config"]}
            """;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --as gw-1 subscribe a/#                 | 0 | allowed by acl.yaml:2
                    --as gw-1 subscribe #                   | 4 | denied no rule allows it
                    --as gw-1 --group others subscribe a/b  | 4 | denied no rule allows it
                    --as gw-1 PUBLISH a/config              | 4 | denied by acl.yaml:4
                    --as gw-1 retain a/b                    | 4 | denied no rule allows it
                    --as gw-1 --role ops admin              | 0 | allowed by acl.yaml:3
                    publish a/b                             | 4 | denied no rule allows it
                    """)
    void shouldShowWhichRuleDecides(String arguments, int exitCode, String answer) throws IOException {
        Path file = Files.writeString(dir.resolve("acl.yaml"), RULES);
        assertThat(acl(("test --file " + file + " " + arguments).split(" "))).isEqualTo(exitCode);
        assertThat(text(out)).isEqualTo(answer + "\n");
    }

    @Test
    void shouldShowTheLimitsOfTheCaller() throws IOException {
        Path file = Files.writeString(dir.resolve("acl.yaml"), RULES + "  - {who: [gw-1], limits: {connections: 3}}\n");
        assertThat(acl("test", "--file", file.toString(), "--as", "gw-1", "publish", "a/b"))
                .isZero();
        assertThat(text(out)).isEqualTo("allowed by acl.yaml:2\nlimit connections 3 by acl.yaml:5\n");
    }

    @Test
    void shouldKnowTheRolesThatTokensGrant() throws IOException {
        Path rules = Files.writeString(dir.resolve("acl.yaml"), RULES);
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                "alice: {tokens: [" + TokenFile.hash("a") + "], roles: [ops]}\nbob: [" + TokenFile.hash("b") + "]\n");
        String config = Files.writeString(
                        dir.resolve("nexusd.yaml"), "acl.file: " + rules + "\nauth.tokens: " + tokens + "\n")
                .toString();
        assertThat(acl("test", "--config", config, "--as", "alice", "admin")).isZero();
        assertThat(text(out)).isEqualTo("allowed by acl.yaml:3\n");
        assertThat(acl("test", "--config", config, "--as", "bob", "admin")).isEqualTo(4);
    }

    @Test
    void shouldNameInvalidArgumentsAndFiles() throws IOException {
        Path file = Files.writeString(dir.resolve("acl.yaml"), "rules: [{who: [a], allow: [fly], topics: [b]}]\n");
        assertThat(acl("test", "--file", file.toString(), "publish", "a")).isEqualTo(1);
        assertThat(text(err)).contains("line 1: 'fly' is not an action");
        assertThat(acl("test", "--file", dir.resolve("none").toString(), "publish", "a"))
                .isEqualTo(1);
        assertThat(text(err)).contains("none' cannot be read");
        assertThat(acl("test", "publish", "a/#")).isEqualTo(2);
        assertThat(acl("test", "publish")).isEqualTo(2);
        assertThat(acl("test", "fly", "a")).isEqualTo(2);
        assertThat(acl()).isEqualTo(2);
    }

    @Test
    void shouldMakeATokenThatTheFileAccepts() {
        for (String principal : List.of("gw-1", "spiffe://prod/ns/iot/sa/gw", "a\"b: c")) {
            out.reset();
            int exitCode = token("new", principal);
            if (principal.contains(" ")) {
                assertThat(exitCode).isEqualTo(2);
                assertThat(text(err)).contains("cannot be the name of a principal");
                continue;
            }
            assertThat(exitCode).isZero();
            List<String> lines = text(out).lines().map(String::strip).toList();
            assertThat(lines.get(3)).doesNotContain(lines.get(1));
            TokenFile file =
                    TokenFile.parse(lines.get(3), "tokens.yaml").tokens().orElseThrow();
            assertThat(file.find(lines.get(1)).orElseThrow().principal()).isEqualTo(principal);
        }
    }

    private int acl(String... arguments) {
        return AclCommand.run(arguments, Map.of(), stream(out), stream(err));
    }

    private int token(String... arguments) {
        return TokenCommand.run(arguments, stream(out), stream(err));
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
