package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DerivedDefaultsTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "--mqtt-port=1883,           127.0.0.1, loopback, 127.0.0.1",
        "--peers=localhost:5681,     127.0.0.1, loopback, 127.0.0.1",
        "--app-bind=0.0.0.0,         127.0.0.1, loopback, 0.0.0.0",
        "--bind=0.0.0.0,             0.0.0.0,   loopback, 0.0.0.0",
        "--cluster=default,          0.0.0.0,   auto,     127.0.0.1",
        "--peers=192.0.2.1:5671,     0.0.0.0,   auto,     127.0.0.1",
        "--peers-dns=headless:5671,  0.0.0.0,   auto,     127.0.0.1",
        "--advertise=192.0.2.1,      0.0.0.0,   auto,     127.0.0.1"
    })
    void shouldOpenOnlyWhatAFlagIsMeantFor(String flag, String mesh, String beacons, String mqtt) {
        Settings settings = settings(Map.of(), flag);

        assertThat(settings.mesh().bind()).isEqualTo(mesh);
        assertThat(settings.discovery().multicast().networkInterface()).isEqualTo(beacons);
        assertThat(settings.mqtt().bind()).isEqualTo(mqtt);
        assertThat(settings.admin().bind()).isEqualTo("127.0.0.1");
    }

    @Test
    void shouldKeepTheBeaconsOnTheHostIfANamedMeshIsBoundToIt() {
        Settings settings = settings(Map.of(), "--cluster=shop", "--bind=127.0.0.1");

        assertThat(settings.discovery().multicast().isOnHostOnly()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"CLUSTER_ID, kafka", "POD_IP, 192.0.2.1"})
    void shouldStayPrivateWithAVariableThatOtherSoftwareSets(String variable, String value) {
        Settings settings = settings(Map.of(variable, value));

        assertThat(settings.mesh().bind()).isEqualTo("127.0.0.1");
        assertThat(settings.discovery().multicast().isOnHostOnly()).isTrue();
        assertThat(settings.node().advertise()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "nexusd.yaml, 'cluster.id: other',        0.0.0.0,   192.0.2.1",
        "nexusd.yaml, 'node.advertise: 192.0.2.2', 0.0.0.0,   192.0.2.1",
        "nexusd.yaml, 'peers.dns: headless:5671', 0.0.0.0,   192.0.2.1",
        "nexusd.yaml, 'mesh.bind: 0.0.0.0',       0.0.0.0,   192.0.2.1",
        "CLUSTER_ID,  other,                      0.0.0.0,   192.0.2.1",
        "nexusd.yaml, 'node.advertise: 127.0.0.2', 127.0.0.1, 127.0.0.2"
    })
    void shouldLetOnlyItsOwnSettingsOpenTheMesh(String file, String text, String mesh, String advertised)
            throws IOException {
        Files.writeString(dir.resolve(file), text);

        Settings settings = settings(Map.of("CLUSTER_ID", "shop", "POD_IP", "192.0.2.1"), "--config=" + dir);

        assertThat(settings.mesh().bind()).isEqualTo(mesh);
        assertThat(settings.node().advertise()).isEqualTo(advertised);
        assertThat(settings.cluster().id()).isEqualTo("shop");
    }

    @ParameterizedTest
    @CsvSource({"loopback, 127.0.0.1, true", "lo, 127.0.0.1, true", "lo0, 127.0.0.1, true", "eth0, 0.0.0.0, false"})
    void shouldStayPrivateWithBeaconsOnTheLoopbackInterface(String name, String mesh, boolean isOnHostOnly) {
        Settings settings = settings(Map.of("NEXUSD_DISCOVERY_MULTICAST_INTERFACE", name));

        assertThat(settings.mesh().bind()).isEqualTo(mesh);
        assertThat(settings.discovery().multicast().isOnHostOnly()).isEqualTo(isOnHostOnly);
    }

    @ParameterizedTest
    @CsvSource({
        "NEXUSD_DATA_DIR,   ~/data",
        "NEXUSD_DATA_DIR,   $HOME/data",
        "NEXUSD_DATA_DIR,   %LOCALAPPDATA%/data",
        "NEXUSD_DATA_DIR,   \"/srv/data\"",
        "NEXUSD_APP_SOCKET, ${XDG_RUNTIME_DIR}/nexusd.sock",
        "NEXUSD_ACL_FILE,   ~/acl.yaml"
    })
    void shouldRefuseAPathThatWasWrittenForAShell(String variable, String path) {
        LoadResult result = ConfigLoader.parse(new String[0], Map.of(variable, path), dir);

        assertThat(result)
                .isInstanceOfSatisfying(
                        LoadResult.ShowAndExit.class,
                        refusal -> assertThat(refusal.stderr()).contains(variable, "absolute path", "put ./ before"));
    }

    @ParameterizedTest
    @CsvSource({"./~/data", "/srv/~a/$b", "data"})
    void shouldTakeAnyOtherPathLiterally(String path) {
        assertThat(settings(Map.of("NEXUSD_DATA_DIR", path)).data().dir()).isEqualTo(path);
    }

    @ParameterizedTest
    @CsvSource({
        "--name=a,         default/5672",
        "--app-port=5682,  default/5682",
        "--cluster=shop,   shop/5672",
        "--cluster=../x,   %2E.%2Fx/5672"
    })
    void shouldKeepDataInTheHomeByClusterAndPort(String flag, String below) {
        assertThat(settings(Map.of("HOME", dir.toString()), flag).data().dir())
                .isEqualTo(dir.resolve(".local/state/nexusd").resolve(below).toString());
    }

    @ParameterizedTest
    @CsvSource({"--role=sidecar", "--app-port=0", "--data-dir=memory"})
    void shouldGiveNoDirectoryToANodeThatNeedsNone(String flag) {
        Settings.Data data = settings(Map.of("HOME", dir.toString()), flag).data();

        assertThat(data.hasDirectory()).isFalse();
        assertThat(data.lacksPlace()).isFalse();
    }

    @Test
    void shouldPreferTheDirectoryOfTheService() {
        Map<String, String> environment = Map.of("HOME", dir.toString(), "STATE_DIRECTORY", "/srv/a:/srv/b");

        assertThat(settings(environment).data().dir()).isEqualTo("/srv/a");
    }

    @Test
    void shouldUseOnlyAMountedVolumeInAContainer() throws IOException {
        Path volume = Files.createDirectory(dir.resolve("volume"));
        Path mounts = Files.writeString(dir.resolve("mounts"), "1 0 0:1 / / rw - overlay overlay rw\n");
        DefaultDirectory directory =
                new DefaultDirectory(Map.of("HOME", dir.toString(), "NEXUSD_VOLUME", volume.toString()), mounts);
        assertThat(directory.of("shop", 5672)).isEmpty();

        Files.writeString(mounts, "2 1 8:1 /v " + volume + " rw - ext4 /dev/sda rw\n");
        assertThat(directory.of("shop", 5672)).isEqualTo(volume.resolve("data").toString());

        Files.createFile(volume.resolve("nexusd.db"));
        assertThat(directory.of("shop", 5672)).isEqualTo(volume.toString());
    }

    private Settings settings(Map<String, String> environment, String... flags) {
        return ((LoadResult.Loaded) ConfigLoader.parse(flags, environment, dir))
                .config()
                .settings();
    }
}
