package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.testkit.Openssl;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialFilesTest {
    @TempDir
    Path dir;

    private Openssl files(String kind) {
        return new Openssl(dir).authority("ca", "").holder("a", "ca", kind);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cat a.key ca.pem a.pem",
                "cat a.crt; openssl ecparam -name prime256v1; openssl ec -in a.key",
                "openssl pkcs12 -export -in a.crt -inkey a.key -passout pass: | openssl pkcs12 -nodes -passin pass:",
                "cat a.crt a.key | sed 's/^/  /'",
                "cat a.crt a.key | tr '\\n' ' '",
                "printf 'Z\\374rich\\n'; cat a.crt a.key"
            })
    void shouldReadBundlesOfTools(String command) throws IOException {
        Openssl files = files(Openssl.P256);
        files.run("(" + command + ") > all");
        assertThat(CredentialFiles.identity(files.file("all"), files.file("all"))
                        .chain())
                .isEqualTo(CredentialFiles.certificates(files.file("a.crt")));
    }

    @Test
    void shouldReadTraditionalRsaKeys() throws IOException {
        Openssl files = files("rsa:2048");
        files.run("openssl pkey -traditional -in a.key -out old");
        assertThat(CredentialFiles.identity(files.file("a.crt"), files.file("old")))
                .isEqualTo(CredentialFiles.identity(files.file("a.crt"), files.file("a.key")));
    }

    @ParameterizedTest
    @CsvSource({
        "openssl pkey -in a.key -aes128 -passout pass:abcd, encrypted",
        "openssl ec -in a.key -aes128 -passout pass:abcd, encrypted",
        "openssl pkey -in a.key -outform der, is binary",
        "openssl pkey -in a.key -pubout, a block PUBLIC KEY",
        "openssl base64 -in a.key, base64 -d",
        "openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:secp256k1, named curve P-256",
        "head -2 a.key, invalid private key",
        "openssl genpkey -algorithm ed25519, is not the key"
    })
    void shouldSayWhyAKeyCannotBeUsed(String command, String reason) {
        Openssl files = files(Openssl.P256);
        files.run(command + " > other");
        assertThatThrownBy(() -> CredentialFiles.identity(files.file("a.crt"), files.file("other")))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadFilesOfWindows(String charset) throws IOException {
        String file = Files.writeString(dir.resolve("token"), "\uFEFFabc\r\n", Charset.forName(charset))
                .toString();
        assertThat(CredentialFiles.token(file)).isEqualTo("abc");
        assertThat(CredentialFiles.password(file)).isEqualTo("abc");
    }

    @Test
    void shouldNotRepeatSecrets() {
        String token = TokenFile.newToken(new SecureRandom());
        assertThatThrownBy(() -> CredentialFiles.token(token))
                .hasMessageNotContaining(token)
                .hasNoCause();
        assertThatThrownBy(() -> CredentialFiles.password("hunter2")).hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> CredentialFiles.checkedToken(token + "\u001b"))
                .hasMessageContaining("U+001B")
                .hasMessageNotContaining(token);
    }
}
