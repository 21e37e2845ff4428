package io.nexusd.client.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files with tokens of a daemon and of applications. */
final class TokenFiles {
    private TokenFiles() {}

    /** Writes and returns the file for {@code auth.tokens}. */
    static Path permit(Path directory, String... tokens) throws IOException {
        String hashes = Stream.of(tokens).map(TokenFiles::hashOf).collect(Collectors.joining(", "));
        return replace(directory.resolve("tokens.yaml"), "meter: [" + hashes + "]\n");
    }

    /** Replaces a file in one step, as Kubernetes does. */
    static Path replace(Path file, String content) throws IOException {
        Path next = Files.writeString(file.resolveSibling("next"), content);
        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String hashOf(String token) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
            return "\"sha256:" + HexFormat.of().formatHex(hash) + "\"";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
