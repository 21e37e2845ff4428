package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts a container of a pod spec to a command line. */
final class Containers {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Za-z_][A-Za-z0-9_.-]*)\\)");

    private Containers() {}

    /** Returns the environment of a container. Variables can refer to earlier ones. */
    static Map<String, String> environment(
            Container container, Function<String, Map<String, String>> configMap, Map<String, String> fields) {
        Map<String, String> environment = new LinkedHashMap<>();
        for (EnvVar variable : container.getEnv()) {
            environment.put(variable.getName(), expand(value(variable, configMap, fields), environment));
        }
        return environment;
    }

    private static String value(
            EnvVar variable, Function<String, Map<String, String>> configMap, Map<String, String> fields) {
        if (variable.getValueFrom() == null) {
            return variable.getValue() == null ? "" : variable.getValue();
        }
        if (variable.getValueFrom().getFieldRef() != null) {
            String path = variable.getValueFrom().getFieldRef().getFieldPath();
            if (!fields.containsKey(path)) {
                throw new IllegalArgumentException("fieldPath " + path + " of " + variable.getName());
            }
            return fields.get(path);
        }
        var key = variable.getValueFrom().getConfigMapKeyRef();
        return configMap.apply(key.getName()).get(key.getKey());
    }

    /** Returns command and arguments with {@code $(NAME)} replaced. */
    static List<String> command(Container container, Map<String, String> environment) {
        List<String> command = new ArrayList<>(container.getCommand());
        command.addAll(container.getArgs());
        return command.stream().map(word -> expand(word, environment)).toList();
    }

    private static String expand(String text, Map<String, String> environment) {
        // Unknown names are not replaced, as in the kubelet.
        return REFERENCE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(environment.getOrDefault(match.group(1), match.group())));
    }

    /** Returns the command line prefix for a container. The caller has to be in a separate mount namespace. */
    static List<String> runtime(
            Path root, boolean isReadOnly, long uid, long gid, String tmpSize, List<String> mounts) {
        try {
            Files.createDirectories(root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(List.of(
                "sh",
                Path.of("src/test/resources/k8s/container.sh").toAbsolutePath().toString(),
                root.toString(),
                String.valueOf(isReadOnly),
                String.valueOf(uid),
                String.valueOf(gid),
                tmpSize));
        String java = System.getProperty("java.home");
        if (!java.startsWith("/usr/")) {
            command.add(java + ":" + java + ":ro");
        }
        command.addAll(mounts);
        command.add("--");
        return command;
    }

    /** The environment of the image. */
    static Map<String, String> imageEnvironment() {
        Map<String, String> variables = new LinkedHashMap<>(Dockerfile.environment());
        variables.put("PATH", path().replaceFirst("^PATH=", ""));
        // The image has the libraries of the jar in /usr/lib, which is that of this machine here.
        variables.put("LD_LIBRARY_PATH", "/app/lib");
        return variables;
    }

    /** The PATH of the image, with the tested JVM and a shell. */
    static String path() {
        return "PATH=" + System.getProperty("java.home") + "/bin:/usr/local/bin:/usr/bin:/bin";
    }

    static long bytes(Quantity quantity) {
        return quantity.getNumericalAmount().longValueExact();
    }

    static int millis(Quantity quantity) {
        return quantity.getNumericalAmount()
                .multiply(java.math.BigDecimal.valueOf(1000))
                .intValueExact();
    }
}
