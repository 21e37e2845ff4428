package io.nexusd.core.jobs;

import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows the commits of a {@link JobMesh} without workers. A job that is on two disks must stay on two, so that either may be lost at any moment. */
final class TwoDisksWatch {
    private record Contents(int commits, Set<String> jobs) {}

    private final Map<FakeDisk, Contents> disks = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    void afterInput(MeshNode node) {
        Contents before = disks.getOrDefault(node.disk, new Contents(-1, Set.of()));
        if (before.commits() == node.disk.commits) {
            return;
        }
        Set<String> present = node.disk.committed().map(Envelope::messageId).collect(Collectors.toSet());
        disks.put(node.disk, new Contents(node.disk.commits, present));
        Set<String> exposed = new HashSet<>(before.jobs());
        exposed.removeAll(present);
        exposed.removeIf(job -> disks.values().stream()
                        .filter(disk -> disk.jobs().contains(job))
                        .count()
                >= 2);
        if (!exposed.isEmpty()) {
            violations.add(node.id + " has deleted the second copies of " + exposed.size() + " jobs");
        }
    }

    void onDestroyed(FakeDisk disk) {
        disks.remove(disk);
    }

    List<String> violations() {
        return violations;
    }
}
