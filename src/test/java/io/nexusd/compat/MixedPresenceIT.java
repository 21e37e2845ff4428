package io.nexusd.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Presence;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Release;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Present values beside a node of release 0.5, which knows them only as retained messages. */
@LongRun
@ExtendWith(ShowLogs.class)
class MixedPresenceIT {
    /** Returns the texts that a new subscriber gets, by now and later. */
    private static List<String> subscribe(NexusdClient client, String topic) {
        List<String> texts = new CopyOnWriteArrayList<>();
        client.subscribe(Subscribe.to(topic).withRetained(), message -> texts.add(message.text()));
        return texts;
    }

    @Test
    void shouldRenewValuesForAnOlderNodeWhichForgetsThemWhenTheOnlyCurrentNodeIsKilled() {
        try (MixedMesh mesh = new MixedMesh(TestDaemon.jar(), Release.V0_5.jar());
                NexusdClient holder =
                        NexusdClient.connect("127.0.0.1:" + mesh.node(0).appPort());
                NexusdClient older =
                        NexusdClient.connect("127.0.0.1:" + mesh.node(1).appPort())) {
            mesh.awaitFull();
            holder.announce("s/staying", "here");
            List<String> changes = new CopyOnWriteArrayList<>();
            holder.watchRetained(
                    "s/staying", change -> changes.add(change.kind().name()));
            Presence leaving = holder.announce("s/leaving", "here");
            await().atMost(MixedMesh.LIMIT).until(() -> mesh.node(1).metric("nexusd_retained_messages") == 2);
            List<String> ofLeaving = subscribe(older, "s/leaving");
            List<String> ofStaying = subscribe(older, "s/staying");
            leaving.close();
            await().atMost(MixedMesh.LIMIT).until(() -> ofLeaving.contains("") && ofStaying.size() >= 2);

            assertThat(ofStaying).containsOnly("here");
            assertThat(changes).containsExactly("CURRENT", "CAUGHT_UP");
            assertThatThrownBy(() -> older.getRetained("s/staying")).hasMessageContaining("upgrade it");
            mesh.node(0).kill();
            await().atMost(MixedMesh.LIMIT).until(() -> mesh.node(1).metric("nexusd_retained_messages") == 0);
        }
    }
}
