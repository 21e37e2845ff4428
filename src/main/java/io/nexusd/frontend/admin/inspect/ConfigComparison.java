package io.nexusd.frontend.admin.inspect;

import io.nexusd.proto.admin.ConfigDifference;
import io.nexusd.proto.admin.ConfigVariant;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.survey.SurveyWire.ConfigValue;
import io.vertx.core.AsyncResult;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the keys that should have one value on all nodes of a role, but have several. A key that some versions lack is compared between the others. */
public final class ConfigComparison {
    private final GetMeshConfigResponse.Builder response = GetMeshConfigResponse.newBuilder();

    private record KeyOfRole(String key, boolean isSidecar) {}

    private final Map<KeyOfRole, Map<ConfigValue, ConfigVariant.Builder>> variantsByKey = new LinkedHashMap<>();

    /** Adds the configuration of a node, or the reason why it could not be fetched. */
    public void add(String node, boolean isSidecar, AsyncResult<Config> fetched) {
        if (fetched.failed()) {
            response.addUncomparedBuilder()
                    .setName(node)
                    .setProblem(String.valueOf(fetched.cause().getMessage()));
            return;
        }
        response.addNodes(node);
        if (isSidecar) {
            response.addSidecars(node);
        }
        for (ConfigValue value : fetched.result().getValuesList()) {
            variantsByKey
                    .computeIfAbsent(new KeyOfRole(value.getKey(), isSidecar), key -> new LinkedHashMap<>())
                    .computeIfAbsent(value, first -> ConfigVariant.newBuilder())
                    .setValue(value.getHidden() ? "" : value.getValue())
                    .setHidden(value.getHidden())
                    .addNodes(node);
        }
    }

    public GetMeshConfigResponse result() {
        Map<String, ConfigDifference.Builder> differences = new HashMap<>();
        variantsByKey.forEach((key, variants) -> {
            if (variants.size() > 1) {
                variants.values().stream()
                        .sorted(Comparator.comparingInt(variant -> -variant.getNodesCount()))
                        .forEach(differences.computeIfAbsent(
                                key.key(),
                                first -> response.addDifferencesBuilder().setKey(first))::addVariants);
            }
        });
        return response.setAtMs(System.currentTimeMillis()).build();
    }
}
