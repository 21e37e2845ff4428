package io.nexusd.security;

import io.nexusd.model.TextFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.List;

/**
 * Reads certificates, keys, tokens and passwords as tools and editors write them. Reading blocks. The message of an exception names the file,
 * the reason and the remedy, and never a secret; for that reason it has no cause.
 */
public final class CredentialFiles {
    /** The most that any daemon takes as the metadata of a call. */
    private static final int MAX_TOKEN_CHARS = 256 * 1024;

    /** The problem of a path that looks like a key or a token. */
    public static final String CONTENT_FOR_PATH =
            "does not exist, and looks like a secret; give the path of a file, not its content";

    private static final int MAX_BYTES = 4 << 20;
    private static final int DER_SEQUENCE = 0x30;

    private CredentialFiles() {}

    /** Returns the text of a file, which may be a pipe. */
    public static String text(String file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException | InvalidPathException e) {
            String shown = Secrets.hiddenValue(file);
            throw problem(shown, shown.equals(file) ? "cannot be read (" + reason(e) + ")" : CONTENT_FOR_PATH);
        }
        if (bytes.length > MAX_BYTES) {
            throw problem(file, "has more than " + MAX_BYTES + " bytes");
        }
        try {
            return decode(bytes);
        } catch (IOException e) {
            throw problem(file, e.getMessage());
        }
    }

    /**
     * Decodes the text of a file, or PEM in any encoding.
     *
     * @throws IOException with a text that completes the sentence "the file ..."
     */
    public static String decode(byte[] bytes) throws IOException {

        try {
            return TextFiles.decode(bytes);
        } catch (CharacterCodingException e) {
            String latin1 = new String(bytes, StandardCharsets.ISO_8859_1);
            if (latin1.contains("-----BEGIN ")) {
                // The descriptions between the blocks of PEM have any encoding.
                return latin1;
            }
            throw new IOException(
                    bytes[0] == DER_SEQUENCE
                            ? "is binary (DER or PKCS#12); convert it to PEM with openssl x509 -inform der, openssl pkey -inform der or openssl pkcs12 -nodes"
                            : "is not UTF-8 text",
                    e);
        }
    }

    /** Returns the certificates of a file in PEM. */
    public static List<X509Certificate> certificates(String file) throws IOException {
        try {
            return Pem.certificates(text(file));
        } catch (CertificateException e) {
            throw problem(file, e.getMessage());
        }
    }

    /** Returns a certificate with its key. Both may be in the same file. */
    public static Identity identity(String certificateFile, String keyFile) throws IOException {
        List<X509Certificate> certificates = certificates(certificateFile);
        try {
            return Identity.of(certificates, Pem.privateKey(text(keyFile)))
                    .orElseThrow(() -> problem(keyFile, "is not the key of the certificate '" + certificateFile + "'"));
        } catch (InvalidKeySpecException e) {
            throw problem(keyFile, e.getMessage());
        }
    }

    /** Returns the token in a file. */
    public static String token(String file) throws IOException {
        String token = text(file).strip();
        if (token.isEmpty() || token.length() > MAX_TOKEN_CHARS || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw problem(file, "must contain one token and nothing else");
        }
        return token;
    }

    /**
     * Returns a token that was given as a text, without the blanks and line ends around it.
     *
     * @throws IllegalArgumentException if it cannot be sent in a header
     */
    public static String checkedToken(String text) {
        String token = text.strip();
        for (int i = 0; i < token.length(); i++) {
            char c = token.charAt(i);
            if (c < ' ' || c > '~') {
                throw new IllegalArgumentException(String.format(
                        "the token has the character U+%04X at position %d; only visible ASCII is allowed, copy it again",
                        (int) c, i + 1));
            }
        }
        return token;
    }

    /** Returns the password in a file. Any text can be a password, so a path that names no file is not repeated. */
    public static String password(String file) throws IOException {
        if (!new File(file).exists()) {
            throw new IOException("password-file names no file; give the path of a file, not the password");
        }
        return text(file).strip();
    }

    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "it does not exist";
        }
        return e instanceof AccessDeniedException ? "permission denied" : "it is not a file";
    }

    private static IOException problem(String file, String rule) {
        return new IOException("'" + file + "' " + rule);
    }
}
