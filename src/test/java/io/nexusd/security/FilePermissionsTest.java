package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class FilePermissionsTest {
    @Test
    void shouldNotTakeTheSecretOfAPodForReadableByOthers(@TempDir Path volume) throws IOException {
        Path version = Files.createDirectory(volume.resolve("..2030_01_01"));
        Path file = Files.writeString(version.resolve("tls.key"), "key");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        Path link = Files.createSymbolicLink(volume.resolve("..data"), version);
        Path mounted = Files.createSymbolicLink(volume.resolve("tls.key"), link.resolve("tls.key"));

        assertThat(FilePermissions.isReadableByOthers(file)).isTrue();
        assertThat(FilePermissions.isReadableByOthers(mounted)).isFalse();
    }
}
