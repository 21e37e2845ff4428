package io.nexusd.config;

import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.security.TokenFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** Two valid files for each key that names a file. The first ones are valid together, and so are the second ones. */
final class SampleFiles {
    private static final Path DIRECTORY = create();

    private SampleFiles() {}

    static String[] of(String name) {
        return new String[] {
            DIRECTORY.resolve("1-" + name).toString(),
            DIRECTORY.resolve("2-" + name).toString()
        };
    }

    private static Path create() {
        try {
            Path directory = Files.createTempDirectory("nexusd-samples");
            directory.toFile().deleteOnExit();
            for (int i = 1; i <= 2; i++) {
                CertificateAuthority authority = CertificateAuthority.create("default", Duration.ofDays(2));
                write(directory, i + "-ca.crt", authority.certificatePem());
                for (String name : List.of("node", "listener")) {
                    PemPair pair = authority.node(name, List.of(), Duration.ofDays(1));
                    write(directory, i + "-" + name + ".crt", pair.certificate());
                    write(directory, i + "-" + name + ".key", pair.key());
                }
                write(directory, i + "-bearer", "bearer-" + i + "\n");
                write(
                        directory,
                        i + "-passwords",
                        "user-" + i + ":$6$c2FsdA==$" + Base64.getEncoder().encodeToString(new byte[64]) + "\n");
                write(directory, i + "-denied", "0".repeat(63) + i + "\n");
                write(directory, i + "-tokens.yaml", "app-" + i + ": [" + TokenFile.hash("t" + i) + "]\n");
                write(
                        directory,
                        i + "-acl.yaml",
                        "rules:\n  - {who: [anonymous, \"*\"], allow: [publish, retain, subscribe, watch, admin], topics: [\"#\"]}\n");
                write(directory, i + "-beacons", Base64.getEncoder().encodeToString(new byte[31 + i]));
                // The public key of the examples in RFC 7517.
                write(directory, i + "-jwks.json", """
                        {"keys": [{"kty": "EC", "crv": "P-256", "kid": "k%d",
                          "x": "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
                          "y": "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]}
                        """.formatted(i));
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path directory, String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text).toFile().deleteOnExit();
    }
}
