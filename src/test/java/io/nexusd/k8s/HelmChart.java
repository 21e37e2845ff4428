package io.nexusd.k8s;

import com.marcnuri.helm.Helm;
import io.nexusd.testkit.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Renders the Helm chart of the project for a release. Values are YAML, as in a file for {@code --values}.
 *
 * * @param release name of the release
 */
record HelmChart(String release, String namespace) {
    static final Path DIRECTORY = Path.of("deploy", "helm", "nexusd");

    /** The release whose objects have the same names as in {@code k8s/}. */
    static final HelmChart NEXUSD = new HelmChart("nexusd", "nexusd");

    /** Returns the output of {@code helm template}. */
    String template(String values) {
        return withFile(
                values,
                file -> new Helm(DIRECTORY)
                        .template()
                        .withName(release)
                        .withNamespace(namespace)
                        .withValuesFile(file)
                        .call());
    }

    /** Returns the error message for invalid values. */
    String refusal(String values) {
        try {
            template(values);
        } catch (IllegalStateException e) {
            return e.getMessage();
        }
        throw new AssertionError("Helm takes " + values);
    }

    /** Returns the output of {@code helm install --dry-run}, including the notes of the chart. */
    String notes(String values) {
        return withFile(
                values,
                file -> new Helm(DIRECTORY)
                        .install()
                        .clientOnly()
                        .dryRun()
                        .withName(release)
                        .withNamespace(namespace)
                        .withValuesFile(file)
                        .call()
                        .getOutput());
    }

    /** Returns the objects including hooks. The library leaves those out, so they are ordinary objects in a copy of the chart. */
    String templateWithHooks(String values) {
        Path copy = Path.of("target", "chart-with-hooks");
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = copy.resolve(DIRECTORY.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(target, Files.readString(file).replace("helm.sh/hook:", "hook:"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return withFile(
                values,
                file -> new Helm(copy)
                        .template()
                        .withName(release)
                        .withValuesFile(file)
                        .call());
    }

    /** Returns the objects after strict validation. */
    Manifests render(String values) {
        return Manifests.parse(template(values));
    }

    /** Returns the unparsed objects of a text with several YAML documents, by kind and name. */
    static Map<String, Map<String, Object>> documents(String yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        Map<String, Map<String, Object>> documents = new LinkedHashMap<>();
        for (Object document : new Yaml(new SafeConstructor(options)).loadAll(yaml)) {
            if (document != null) {
                Map<String, Object> object = asMap(document);
                String key =
                        object.get("kind") + " " + asMap(object.get("metadata")).get("name");
                if (documents.put(key, object) != null) {
                    throw new IllegalArgumentException(key + " is there twice");
                }
            }
        }
        return documents;
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> asMap(Object object) {
        return (Map<String, Object>) object;
    }

    private static String withFile(String values, Function<Path, String> command) {
        Needs.HELM.require();
        try {
            Path file = Files.createTempFile("values", ".yaml");
            try {
                return command.apply(Files.writeString(file, values));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
