package io.nexusd.frontend.admin.inspect;

import io.nexusd.proto.admin.ConfigVariant;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.survey.SurveyWire.ConfigValue;
import io.vertx.core.AsyncResult;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the keys that should have one value on all nodes, but have several. A key that some versions lack is compared between the others. */
public final class ConfigComparison {
    private final GetMeshConfigResponse.Builder response = GetMeshConfigResponse.newBuilder();
    private final Map<String, Map<ConfigValue, ConfigVariant.Builder>> variantsByKey = new LinkedHashMap<>();

    /** Adds the configuration of a node, or the reason why it could not be fetched. */
    public void add(String node, AsyncResult<Config> fetched) {
        if (fetched.failed()) {
            response.addUncomparedBuilder()
                    .setName(node)
                    .setProblem(String.valueOf(fetched.cause().getMessage()));
            return;
        }
        response.addNodes(node);
        for (ConfigValue value : fetched.result().getValuesList()) {
            variantsByKey
                    .computeIfAbsent(value.getKey(), key -> new LinkedHashMap<>())
                    .computeIfAbsent(value, first -> ConfigVariant.newBuilder())
                    .setValue(value.getHidden() ? "" : value.getValue())
                    .setHidden(value.getHidden())
                    .addNodes(node);
        }
    }

    public GetMeshConfigResponse result() {
        variantsByKey.forEach((key, variants) -> {
            if (variants.size() > 1) {
                variants.values().stream()
                        .sorted(Comparator.comparingInt(variant -> -variant.getNodesCount()))
                        .forEach(response.addDifferencesBuilder().setKey(key)::addVariants);
            }
        });
        return response.setAtMs(System.currentTimeMillis()).build();
    }
}
