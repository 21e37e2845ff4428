package io.nexusd.config.source;

import io.vertx.config.ConfigStoreOptions;
import io.vertx.config.spi.ConfigProcessor;
import io.vertx.config.spi.ConfigStore;
import io.vertx.config.spi.ConfigStoreFactory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Shareable;
import java.util.function.Supplier;

/**
 * Gives the stores of a {@link ConfigStores} to its retriever, which finds stores and formats by name through a service loader. Their content
 * passes by reference, or else each scan would encode and parse all files and the environment.
 */
public final class SourceStoreFactory implements ConfigStoreFactory, ConfigProcessor {
    private static final String TYPE = "nexusd-source";
    private static final String STORE = "store";
    private static final Buffer NO_BYTES = Buffer.buffer(0);

    /** Shareable, so that options can hold it. */
    private static final class Store implements ConfigStore, Shareable {
        private final String section;
        private final Supplier<Future<JsonObject>> content;
        private JsonObject latest;

        Store(String section, Supplier<Future<JsonObject>> content) {
            this.section = section;
            this.content = content;
        }

        @Override
        public Future<Buffer> get() {
            return content.get().map(json -> {
                latest = JsonObject.of(section, json);
                return NO_BYTES;
            });
        }

        @Override
        public Future<Void> close() {
            return Future.succeededFuture();
        }

        /** The retriever names a logger after it. */
        @Override
        public String toString() {
            return section;
        }
    }

    /** Returns the options of a store whose content is one section of the retrieved configuration. */
    static ConfigStoreOptions store(String section, Supplier<Future<JsonObject>> content) {
        return new ConfigStoreOptions()
                .setType(TYPE)
                .setFormat(TYPE)
                .setConfig(JsonObject.of(STORE, new Store(section, content)));
    }

    @Override
    public String name() {
        return TYPE;
    }

    @Override
    public ConfigStore create(Vertx vertx, JsonObject configuration) {
        return (ConfigStore) configuration.getValue(STORE);
    }

    @Override
    public Future<JsonObject> process(Vertx vertx, JsonObject configuration, Buffer noBytes) {
        return Future.succeededFuture(((Store) configuration.getValue(STORE)).latest);
    }
}
