package io.nexusd.cli.render;

import io.nexusd.proto.admin.GetMeshResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.View;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The mesh from the point of view of each node: the members it knows and the links it has. A node that did not respond is shown as
 * the others see it. In a sparse mesh, other nodes report their neighbours only, and a missing link to any other member is no fault.
 */
public final class Topology {
    /** Larger meshes are drawn as a matrix without trees. */
    private static final int MAX_TREES = 8;

    private static final int MAX_PRINTED_PROBLEMS = 100;

    /** The status of one node in the view of another. */
    private enum Status {
        SELF("·", AnsiStyle.FAINT),
        LINKED("●", AnsiStyle.GOOD),
        KNOWN("○", AnsiStyle.WARNING),
        /** No link, and none is expected. */
        ON_DEMAND("-", AnsiStyle.FAINT),
        SUSPECTED("?", AnsiStyle.WARNING),
        UNKNOWN("✗", AnsiStyle.BAD),
        NO_RESPONSE(" ", AnsiStyle.PLAIN);

        final String symbol;
        final AnsiStyle style;

        Status(String symbol, AnsiStyle style) {
            this.symbol = symbol;
            this.style = style;
        }
    }

    /**
     * A node that at least one node knows.
     *
     * @param problem why there is no response from it, empty if there is one
     * @param peers its peers by instance id
     * @param isPartial whether {@code peers} has only its neighbours
     * @param known the number of all its peers, if it has stated it
     */
    private record Member(
            String id,
            String name,
            String endpoint,
            String problem,
            Map<String, Peer> peers,
            boolean isPartial,
            OptionalInt known) {
        boolean hasResponded() {
            return problem.isEmpty();
        }
    }

    private static final Comparator<Member> BY_NAME =
            Comparator.comparing(Member::name).thenComparing(Member::endpoint).thenComparing(Member::id);

    private final Map<String, Member> byId;
    private final List<Member> members;

    /** The first entry is the queried node. */
    private Topology(Map<String, Member> byId) {
        this.byId = byId;
        this.members = byId.values().stream().sorted(BY_NAME).toList();
    }

    public static Topology of(GetMeshResponse mesh) {
        Map<String, Member> members = new LinkedHashMap<>();
        for (View view : mesh.getViewsList()) {
            Map<String, Peer> peers = new LinkedHashMap<>();
            view.getPeersList().forEach(peer -> peers.put(peer.getInstanceUuid(), peer));
            members.put(
                    view.getInstanceUuid(),
                    new Member(
                            view.getInstanceUuid(),
                            view.getName(),
                            view.getEndpoint(),
                            view.getProblem(),
                            peers,
                            view.getPartial(),
                            view.hasMembers() ? OptionalInt.of(view.getMembers()) : OptionalInt.empty()));
        }
        for (View view : mesh.getViewsList()) {
            for (Peer peer : view.getPeersList()) {
                members.putIfAbsent(
                        peer.getInstanceUuid(),
                        new Member(
                                peer.getInstanceUuid(),
                                peer.getName(),
                                peer.getEndpoint(),
                                "the queried node does not know it",
                                Map.of(),
                                false,
                                OptionalInt.empty()));
            }
        }
        return new Topology(members);
    }

    /** Returns as many problems as are printed, and the number of the others. */
    public static List<String> first(List<String> problems) {
        if (problems.size() <= MAX_PRINTED_PROBLEMS) {
            return problems;
        }
        List<String> first = new ArrayList<>(problems.subList(0, MAX_PRINTED_PROBLEMS));
        first.add((problems.size() - MAX_PRINTED_PROBLEMS) + " more; MESH STATUS --json lists all");
        return first;
    }

    private boolean isSparse() {
        return members.stream()
                .anyMatch(member ->
                        member.isPartial || member.peers.values().stream().anyMatch(Peer::getOnDemand));
    }

    /** The nodes about which a node has said something, by name. A whole table says that it does not know the missing ones. */
    private List<Member> judgedBy(Member from) {
        return from.isPartial
                ? from.peers.keySet().stream().map(byId::get).sorted(BY_NAME).toList()
                : members;
    }

    public int size() {
        return members.size();
    }

    /** Returns the number of links between neighbours. Two nodes have one in each direction. */
    public long links() {
        return neighbours().filter(Peer::getLinked).count();
    }

    /** Returns the number of links that there should be. */
    public long linksOfAWholeMesh() {
        return isSparse() ? neighbours().count() : (long) size() * (size() - 1);
    }

    private Stream<Peer> neighbours() {
        return members.stream()
                .flatMap(member -> member.peers.values().stream())
                .filter(peer -> !peer.getOnDemand());
    }

    /** Returns a sentence for each missing response, member or link. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Member from : members) {
            if (!from.hasResponded()) {
                problems.add(label(from) + " did not respond: " + from.problem);
                continue;
            }
            Member queried = byId.values().iterator().next();
            int known = from.known.orElse(queried.peers.size());
            if (from.isPartial && known != queried.peers.size()) {
                problems.add(label(from) + " knows " + known + " other nodes, " + label(queried) + " knows "
                        + queried.peers.size());
            }
            for (Member to : judgedBy(from)) {
                switch (status(from, to)) {
                    case KNOWN -> problems.add(label(from) + " has no link to " + label(to));
                    case SUSPECTED -> problems.add(label(from) + " has not heard " + label(to) + " for a while");
                    case UNKNOWN -> problems.add(label(from) + " does not know " + label(to));
                    default -> {
                        // No problem.
                    }
                }
            }
        }
        return problems;
    }

    /** Returns a JSON object for each ordered pair of nodes that the views cover, and one for each node that did not respond. */
    public List<JsonObject> objects() {
        List<JsonObject> objects = new ArrayList<>();
        for (Member from : members) {
            if (!from.hasResponded()) {
                objects.add(new JsonObject()
                        .put("from", from.name)
                        .put("from_id", from.id)
                        .put("problem", from.problem));
                continue;
            }
            for (Member to : judgedBy(from)) {
                if (!from.id.equals(to.id)) {
                    objects.add(pair(from, to));
                }
            }
        }
        return objects;
    }

    private static JsonObject pair(Member from, Member to) {
        Peer peer = from.peers.get(to.id);
        JsonObject pair = new JsonObject()
                .put("from", from.name)
                .put("from_id", from.id)
                .put("to", to.name)
                .put("to_id", to.id)
                .put("known", peer != null);
        if (peer != null) {
            pair.put("state", peer.getState()).put("linked", peer.getLinked());
            if (peer.getOnDemand()) {
                pair.put("on_demand", true);
            }
            if (peer.hasRoundTripUs()) {
                pair.put("latency_us", peer.getRoundTripUs());
            }
            if (peer.hasClockAheadMs()) {
                pair.put("clock_ahead_ms", peer.getClockAheadMs());
            }
        }
        return pair;
    }

    /**
     * Draws a tree for each node of a small mesh, and a matrix of all nodes. A sparse mesh gets a line for each node.
     *
     * @param columns width of the terminal, 0 for no limit
     */
    public List<String> drawing(int columns, boolean colour) {
        List<String> lines = new ArrayList<>();
        if (isSparse()) {
            neighbourLines(lines, colour);
        } else {
            if (members.size() <= MAX_TREES) {
                members.forEach(member -> tree(member, lines, colour));
                lines.add("");
            }
            matrix(lines, colour);
        }
        lines.add("● linked  ○ known, no link  ? not heard for a while  ✗ not known");
        lines.add("");
        List<String> problems = problems();
        if (problems.isEmpty()) {
            lines.add("The mesh is complete: " + Text.count(size(), "node") + ", " + Text.count(links(), "link") + ".");
        }
        first(problems).forEach(problem -> lines.add("! " + Text.safe(problem)));
        return columns == 0 || colour
                ? lines
                : lines.stream().map(line -> Text.cut(line, columns)).toList();
    }

    private void neighbourLines(List<String> lines, boolean colour) {
        int width = members.stream().mapToInt(m -> Text.width(label(m))).max().orElse(0);
        for (Member from : members) {
            StringBuilder line = new StringBuilder(label(from)).append(" ".repeat(width - Text.width(label(from))));
            if (!from.hasResponded()) {
                lines.add(line + "  (did not respond)");
                continue;
            }
            for (Member to : judgedBy(from)) {
                Peer peer = from.peers.get(to.id);
                if (peer != null && !peer.getOnDemand()) {
                    Status status = status(from, to);
                    line.append("  ")
                            .append(colour ? status.style.on(status.symbol) : status.symbol)
                            .append(' ')
                            .append(label(to));
                }
            }
            lines.add(line.toString());
        }
    }

    private void tree(Member from, List<String> lines, boolean colour) {
        lines.add((colour ? AnsiStyle.HEADER.on(label(from)) : label(from)) + "  " + from.endpoint
                + (from.hasResponded() ? "" : "  (did not respond: " + Text.safe(from.problem) + ")"));
        if (!from.hasResponded()) {
            return;
        }
        List<Member> others =
                members.stream().filter(to -> !to.id.equals(from.id)).toList();
        int width = others.stream().mapToInt(to -> Text.width(label(to))).max().orElse(0);
        for (int i = 0; i < others.size(); i++) {
            Member to = others.get(i);
            Status status = status(from, to);
            String branch = i == others.size() - 1 ? "└──" : "├──";
            String symbol = colour ? status.style.on(status.symbol) : status.symbol;
            String name = label(to) + " ".repeat(width - Text.width(label(to)));
            lines.add(branch + symbol + " " + name + "  " + how(status, from.peers.get(to.id)));
        }
    }

    private static String how(Status status, Peer peer) {
        String text =
                switch (status) {
                    case LINKED -> "linked";
                    case KNOWN -> "known, no link";
                    case SUSPECTED -> "not heard for a while";
                    default -> "not known";
                };
        if (peer == null) {
            return text;
        }
        return text
                + (peer.hasRoundTripUs() ? ", " + Text.millis(peer.getRoundTripUs()) : "")
                + (peer.hasClockAheadMs() ? String.format(", clock %+d ms", peer.getClockAheadMs()) : "");
    }

    /** A row for each observing node, a column for each observed one. */
    private void matrix(List<String> lines, boolean colour) {
        int nameWidth =
                members.stream().mapToInt(m -> Text.width(label(m))).max().orElse(0);
        int numberWidth = String.valueOf(members.size()).length();
        StringBuilder header = new StringBuilder(" ".repeat(numberWidth + 2 + nameWidth));
        for (int i = 1; i <= members.size(); i++) {
            header.append("  ").append(padded(String.valueOf(i), numberWidth));
        }
        lines.add(header.toString());
        for (int i = 0; i < members.size(); i++) {
            Member from = members.get(i);
            StringBuilder line = new StringBuilder(padded(String.valueOf(i + 1), numberWidth))
                    .append("  ")
                    .append(label(from))
                    .append(" ".repeat(nameWidth - Text.width(label(from))));
            for (Member to : members) {
                Status status = status(from, to);
                line.append("  ")
                        .append(" ".repeat(numberWidth - 1))
                        .append(colour ? status.style.on(status.symbol) : status.symbol);
            }
            lines.add(line.toString());
        }
    }

    private static String padded(String number, int width) {
        return " ".repeat(width - number.length()) + number;
    }

    private static Status status(Member from, Member to) {
        if (from.id.equals(to.id)) {
            return Status.SELF;
        }
        if (!from.hasResponded()) {
            return Status.NO_RESPONSE;
        }
        Peer peer = from.peers.get(to.id);
        if (peer == null) {
            return Status.UNKNOWN;
        }
        if (!peer.getState().equals("alive")) {
            return Status.SUSPECTED;
        }
        if (peer.getLinked()) {
            return Status.LINKED;
        }
        return peer.getOnDemand() ? Status.ON_DEMAND : Status.KNOWN;
    }

    private static String label(Member member) {
        return Text.safe(member.name.isEmpty() ? member.endpoint : member.name);
    }
}
