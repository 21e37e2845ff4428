package io.nexusd.client.scenario;

import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The daemon for the own tests of a client. It offers TLS, the token {@code first}, and a socket. */
final class ClientDaemon implements AutoCloseable {
    private final Path directory;
    private final TestDaemon daemon;

    ClientDaemon(String name, Path directory) throws IOException {
        this.directory = directory;
        TestCertificates certificates =
                new TestCertificates(directory).node("node").app("app");
        daemon = TestDaemon.onLoopback(name)
                .environment("NEXUSD_APP_TLS_MODE", "optional")
                .environment("NEXUSD_TLS_CERT", certificates.certificate("node").toString())
                .environment("NEXUSD_TLS_KEY", certificates.key("node").toString())
                .environment(
                        "NEXUSD_APP_TLS_CLIENT_CA", certificates.authorities().toString())
                .environment(
                        "NEXUSD_AUTH_TOKENS",
                        TokenFiles.permit(directory, "first").toString())
                .environment(
                        "NEXUSD_APP_SOCKET", directory.resolve("nexusd.sock").toString())
                .start()
                .awaitReady();
    }

    /** Returns the blocks of code in a README that have this language. */
    static List<String> blocks(Path client, String language) throws IOException {
        return Pattern.compile("(?s)```(\\w*)\n(.*?)```")
                .matcher(Files.readString(client.resolve("README.md")))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** Returns the output of a command that must succeed. It may begin with further variables. */
    String run(String... command) {
        Stream<String> environment = Stream.of(
                "env",
                "NEXUSD_ADDRESS=127.0.0.1:" + daemon.appPort(),
                "NEXUSD_TEST_FILES=" + directory,
                "NEXUSD_JAR=" + TestDaemon.jar());
        try (Program program =
                new Program(Stream.concat(environment, Stream.of(command)).toList())) {
            return program.awaitSuccess();
        }
    }

    @Override
    public void close() {
        daemon.close();
    }
}
