package io.nexusd.config.source;

import io.nexusd.config.source.Snapshot.TextFile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The content of all stores, and its form as the JSON that a retriever carries. Files keep their text, so that an error can name its
 * line and a value is not converted on the way.
 */
public record StoreContent(Map<String, String> environment, Snapshot files) {
    static final String FILE = "file";
    static final String DIRECTORY = "directory";
    static final String CREDENTIALS = "credentials";
    static final String ENVIRONMENT = "environment";

    public StoreContent {
        environment = Map.copyOf(environment);
    }

    /** The sources of a program with this environment. */
    public ConfigSources sourcesFrom(ConfigSources atStart) {
        return new ConfigSources(atStart.flags(), environment, atStart.files());
    }

    /** The YAML file, and the reasons why a location could not be read. */
    static JsonObject fileOf(Snapshot files) {
        return JsonObject.of("location", files.location(), "yaml", texts(files.yaml()))
                .put(
                        "problems",
                        array(
                                files.problems(),
                                problem -> JsonArray.of(
                                        problem.key(), problem.value(), problem.source(), problem.rule())));
    }

    /** The files of a directory that have one value each. */
    static JsonObject directoryOf(Snapshot files) {
        return JsonObject.of("values", texts(files.values()));
    }

    /** The files that keys name. */
    static JsonObject credentialsOf(Snapshot files) {
        JsonObject named = new JsonObject();
        files.named()
                .forEach((path, file) ->
                        named.put(path, JsonArray.of(file.text(), file.problem(), file.isReadableByOthers())));
        return named;
    }

    static JsonObject environmentOf(Map<String, String> variables) {
        return new JsonObject(new HashMap<>(variables));
    }

    /** Reads what a retriever has merged from the stores. */
    static StoreContent of(JsonObject retrieved) {
        Map<String, String> environment = new HashMap<>();
        retrieved
                .getJsonObject(ENVIRONMENT)
                .forEach(variable -> environment.put(variable.getKey(), (String) variable.getValue()));
        Map<String, NamedFile> named = new HashMap<>();
        JsonObject credentials = retrieved.getJsonObject(CREDENTIALS);
        for (String path : credentials.fieldNames()) {
            JsonArray row = credentials.getJsonArray(path);
            named.put(path, new NamedFile(row.getString(0), row.getString(1), row.getBoolean(2)));
        }
        JsonObject file = retrieved.getJsonObject(FILE);
        return new StoreContent(
                environment,
                new Snapshot(
                        file.getString("location"),
                        textFiles(file.getJsonArray("yaml")),
                        textFiles(retrieved.getJsonObject(DIRECTORY).getJsonArray("values")),
                        list(
                                file.getJsonArray("problems"),
                                row -> new Problem(
                                        row.getString(0), row.getString(1), row.getString(2), row.getString(3))),
                        named));
    }

    private static JsonArray texts(List<TextFile> files) {
        return array(files, file -> JsonArray.of(file.path(), file.name(), file.text()));
    }

    private static List<TextFile> textFiles(JsonArray rows) {
        return list(rows, row -> new TextFile(row.getString(0), row.getString(1), row.getString(2)));
    }

    private static <T> JsonArray array(List<T> elements, Function<T, JsonArray> row) {
        JsonArray rows = new JsonArray();
        for (T element : elements) {
            rows.add(row.apply(element));
        }
        return rows;
    }

    private static <T> List<T> list(JsonArray rows, Function<JsonArray, T> element) {
        return rows.stream().map(JsonArray.class::cast).map(element).toList();
    }
}
