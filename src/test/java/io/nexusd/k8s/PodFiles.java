package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The volumes and resource limits of a pod, and the command line that applies them to a container. */
final class PodFiles implements AutoCloseable {
    private static final long DEFAULT_TMP_BYTES = 64 << 20;
    private static final long DEFAULT_MEMORY_BYTES = 1 << 30;
    private static final int DEFAULT_CPU_MILLIS = 2000;
    private static final int DEFAULT_MODE = 0644;

    private final Path directory;
    private final PodSpec spec;
    private final Function<String, ConfigMap> configMap;
    private final Function<String, Optional<Secret>> secret;
    private final Map<String, ConfigMapVolume> volumesByName = new HashMap<>();
    private final String group;
    private volatile Cgroup cgroup;
    private volatile long peakBytes;

    /** Creates the volumes from the current ConfigMaps and Secrets. */
    PodFiles(
            Path directory,
            PodSpec spec,
            Function<String, ConfigMap> configMap,
            Function<String, Optional<Secret>> secret) {
        this.directory = directory;
        this.spec = spec;
        this.configMap = configMap;
        this.secret = secret;
        group = "nexusd-" + ProcessHandle.current().pid() + "-" + directory.getFileName();
        for (Volume volume : spec.getVolumes()) {
            mode(volume)
                    .ifPresent(mode -> volumesByName.put(
                            volume.getName(),
                            new ConfigMapVolume(
                                    directory.resolve(volume.getName()),
                                    new ConfigMapVolume.Access(mode, group(spec)))));
        }
        sync();
    }

    /** Updates the volumes from the current ConfigMaps and Secrets, as the kubelet does periodically. */
    void sync() {
        for (Volume volume : spec.getVolumes()) {
            if (volume.getConfigMap() != null) {
                volumesByName
                        .get(volume.getName())
                        .write(ConfigMaps.files(
                                configMap.apply(volume.getConfigMap().getName())));
            } else if (volume.getSecret() != null) {
                boolean isOptional = Boolean.TRUE.equals(volume.getSecret().getOptional());
                Optional<Secret> content = secret.apply(volume.getSecret().getSecretName());
                if (content.isEmpty() && !isOptional) {
                    throw new IllegalStateException(
                            "no Secret " + volume.getSecret().getSecretName());
                }
                volumesByName
                        .get(volume.getName())
                        .write(content.map(ConfigMaps::files).orElse(Map.of()));
            }
        }
    }

    /** Returns the mode of the files in a volume; empty for other kinds of volumes. */
    private static Optional<Integer> mode(Volume volume) {
        if (volume.getConfigMap() == null && volume.getSecret() == null) {
            return Optional.empty();
        }
        Integer mode = volume.getSecret() == null
                ? volume.getConfigMap().getDefaultMode()
                : volume.getSecret().getDefaultMode();
        return Optional.of(mode == null ? DEFAULT_MODE : mode);
    }

    /** Returns the group of the files: that of the pod, or root. */
    private static long group(PodSpec spec) {
        return spec.getSecurityContext() == null || spec.getSecurityContext().getFsGroup() == null
                ? 0
                : spec.getSecurityContext().getFsGroup();
    }

    /** Returns the command line prefix for a container of this pod, whose limits are created here for {@link #limits()}. */
    List<String> commandLine(Container container, Map<String, String> fields) {
        Map<String, String> environment =
                Containers.environment(container, name -> configMap.apply(name).getData(), fields);
        Map<String, Quantity> limits = limitsOf(container);
        cgroup = new Cgroup(
                group,
                limits.containsKey("memory") ? Containers.bytes(limits.get("memory")) : DEFAULT_MEMORY_BYTES,
                cpuMillis(container));
        List<String> mounts = new ArrayList<>(List.of(AppImage.directory() + ":/app:ro"));
        long tmpBytes = isReadOnly(container) ? 0 : DEFAULT_TMP_BYTES;
        for (VolumeMount mount : container.getVolumeMounts()) {
            ConfigMapVolume volume = volumesByName.get(mount.getName());
            if (volume != null) {
                mounts.add(volume.directory() + ":" + mount.getMountPath() + ":ro");
            } else if (mount.getMountPath().equals("/tmp")) {
                tmpBytes = tmpBytes(mount.getName());
            } else {
                throw new IllegalArgumentException("a volume that the player cannot mount: " + mount);
            }
        }
        List<String> command = new ArrayList<>(Containers.runtime(
                directory.resolve("root"),
                isReadOnly(container),
                user(
                        spec.getSecurityContext() == null
                                ? null
                                : spec.getSecurityContext().getRunAsUser()),
                user(
                        spec.getSecurityContext() == null
                                ? null
                                : spec.getSecurityContext().getRunAsGroup()),
                String.valueOf(tmpBytes),
                mounts));
        Containers.imageEnvironment().forEach((name, value) -> command.add(name + "=" + value));
        command.add("HOSTNAME=" + fields.get("metadata.name"));
        if (!cgroup.isEnforced()) {
            command.add("JAVA_TOOL_OPTIONS=" + cgroup.javaOptions());
        }
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(Containers.command(container, environment));
        return command;
    }

    static int cpuMillis(Container container) {
        Quantity limit = limitsOf(container).get("cpu");
        return limit == null ? DEFAULT_CPU_MILLIS : Containers.millis(limit);
    }

    private static Map<String, Quantity> limitsOf(Container container) {
        return container.getResources() == null || container.getResources().getLimits() == null
                ? Map.of()
                : container.getResources().getLimits();
    }

    /** Returns the prefix that runs while the control groups of the machine are still visible. */
    List<String> limits() {
        return cgroup.prefix();
    }

    private static boolean isReadOnly(Container container) {
        return container.getSecurityContext() != null
                && Boolean.TRUE.equals(container.getSecurityContext().getReadOnlyRootFilesystem());
    }

    /** Returns the user of the container, by default that of the image. */
    private static long user(Long id) {
        return id == null ? 65532 : id;
    }

    private long tmpBytes(String name) {
        return spec.getVolumes().stream()
                .filter(volume -> volume.getName().equals(name) && volume.getEmptyDir() != null)
                .map(volume -> volume.getEmptyDir().getSizeLimit())
                .filter(limit -> limit != null)
                .mapToLong(Containers::bytes)
                .findFirst()
                .orElse(DEFAULT_TMP_BYTES);
    }

    boolean isLimited() {
        return cgroup != null && cgroup.isEnforced();
    }

    /** Returns the peak memory of the pod's containers, 0 if it is not recorded. */
    long peakBytes() {
        Cgroup current = cgroup;
        return current == null ? peakBytes : Math.max(peakBytes, current.peakBytes());
    }

    void containerEnded() {
        peakBytes = peakBytes();
        cgroup.close();
        cgroup = null;
    }

    @Override
    public void close() {
        try {
            ConfigMapVolume.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
