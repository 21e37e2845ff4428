package io.nexusd.config.source;

import static io.nexusd.config.source.SourceStoreFactory.store;

import io.vertx.config.ConfigRetriever;
import io.vertx.config.ConfigRetrieverOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * The YAML file, the directory of values, the files of credentials and the environment as the stores of a {@link ConfigRetriever}, which
 * scans them, merges their content and detects changes. Lives on the event loop of its owner.
 */
public final class ConfigStores {
    /** The scan interval of a retriever that reads on request only. */
    public static final long NEVER = -1;

    private final StableFiles files;
    private final ConfigRetriever retriever;
    /** The stores of files share one reading in each scan, so that they never mix two versions of a ConfigMap. */
    private Future<Snapshot> reading;

    /**
     * Starts scanning.
     *
     * @param reader reads all files once; it may block
     * @param onChange gets the content of the first scan, and of each later one that differs
     */
    public ConfigStores(
            Vertx vertx,
            Map<String, String> environment,
            Callable<Snapshot> reader,
            long scanIntervalMs,
            Consumer<StoreContent> onChange) {
        files = new StableFiles(vertx, reader);
        JsonObject variables = StoreContent.environmentOf(environment);
        // The retriever asks its stores in this order, in one turn of the event loop.
        retriever = ConfigRetriever.create(
                vertx,
                new ConfigRetrieverOptions()
                        .setIncludeDefaultStores(false)
                        .setScanPeriod(scanIntervalMs)
                        .addStore(store(StoreContent.FILE, () -> beginReading().map(StoreContent::fileOf)))
                        .addStore(store(StoreContent.DIRECTORY, () -> reading.map(StoreContent::directoryOf)))
                        .addStore(store(StoreContent.CREDENTIALS, () -> reading.map(StoreContent::credentialsOf)))
                        .addStore(store(StoreContent.ENVIRONMENT, () -> Future.succeededFuture(variables))));
        retriever.listen(change -> onChange.accept(StoreContent.of(change.getNewConfiguration())));
    }

    /** Reads all stores now. The next scan does not report the same content as a change. */
    public Future<StoreContent> retrieve() {
        return retriever.getConfig().map(StoreContent::of);
    }

    /** The content that was retrieved last; empty before the first scan. */
    public Optional<StoreContent> latest() {
        return Optional.of(retriever.getCachedConfig())
                .filter(json -> !json.isEmpty())
                .map(StoreContent::of);
    }

    public Future<Void> close() {
        files.close();
        return retriever.close();
    }

    private Future<Snapshot> beginReading() {
        reading = files.read();
        return reading;
    }
}
