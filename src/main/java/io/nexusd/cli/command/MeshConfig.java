package io.nexusd.cli.command;

import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.ConfigDifference;
import io.nexusd.proto.admin.ConfigVariant;
import io.nexusd.proto.admin.GetMeshConfigRequest;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import java.util.List;
import picocli.CommandLine.Command;

/** Compares the configurations of the nodes. */
@Command(name = "CONFIG", description = "Lists the keys whose values differ between the nodes but should be the same.")
final class MeshConfig extends Subcommand {
    @Override
    void run() {
        GetMeshConfigResponse response = daemon().admin(
                        "GetMeshConfig", GetMeshConfigRequest.getDefaultInstance(), GetMeshConfigResponse.parser());
        Table table = new Table("key", "value", "nodes");
        for (ConfigDifference difference : response.getDifferencesList()) {
            for (ConfigVariant variant : difference.getVariantsList()) {
                List<String> nodes = variant.getNodesList();
                table.row(difference.getKey(), value(variant), Cell.of(nodes, Text.names(nodes)));
            }
        }
        if (!table.isEmpty() || output().isJson()) {
            output().table(table);
        } else {
            int compared = response.getNodesCount();
            output().line(
                            compared == 1
                                    ? "No other node was compared."
                                    : "The configuration is the same on " + compared + " nodes.");
        }
        response.getUncomparedList()
                .forEach(node -> output().note(Text.safe(node.getName() + " was not compared: " + node.getProblem())));
    }

    /** The content of a secret or of a file is not shown. */
    private static Cell value(ConfigVariant variant) {
        return variant.getHidden() ? Cell.of("(differs)") : Cell.of(variant.getValue(), variant.getValue());
    }
}
