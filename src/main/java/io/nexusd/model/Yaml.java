package io.nexusd.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A value in a YAML file of a user, and the reader of all these files. No objects are constructed, so {@code 00123} and {@code yes} keep
 * their text, and tags have no effect.
 */
public final class Yaml {
    /** The value of a key that is missing. It has no line. */
    public static final Yaml ABSENT = new Yaml(new ScalarNode(Tag.NULL, "", null, null, ScalarStyle.PLAIN));

    private static final int MAX_DEPTH = 10;
    private static final Set<String> NO_VALUE = Set.of("", "~", "null");
    private static final Set<Tag> USUAL_TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP, Tag.MERGE, Tag.SEQ, Tag.MAP);

    /** An entry of a mapping, with the line in which that has had the same key before, or 0. */
    public record Entry(Yaml key, Yaml value, int earlierLine) {}

    private final Node node;

    private Yaml(Node node) {
        this.node = node;
    }

    /** A text is not valid YAML. The message is that of the parser, and may quote a secret from the text. */
    public static final class Invalid extends Exception {
        private static final long serialVersionUID = 1L;

        private final int line;
        private final int column;

        private Invalid(String problem, int line, int column) {
            super(String.valueOf(problem));
            this.line = line;
            this.column = column;
        }

        /** The line of the error, from 1; without {@link #isLocated}, the line that the parser had reached. */
        public int line() {
            return line;
        }

        /** The column of the error, from 1; 0 without {@link #isLocated}. */
        public int column() {
            return column;
        }

        /** Whether the parser has named the place. */
        public boolean isLocated() {
            return column > 0;
        }
    }

    /** Returns the root of a text; {@link #ABSENT} if it has no document. */
    public static Yaml parse(String text) throws Invalid {
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(MAX_DEPTH);
        // Aliases of collections have no use here, and a few lines of them can expand to gigabytes.
        options.setMaxAliasesForCollections(0);
        options.setAllowRecursiveKeys(false);
        StreamReader reader = new StreamReader(text);
        try {
            return Optional.ofNullable(
                            new Composer(new ParserImpl(reader, options), new Resolver(), options).getSingleNode())
                    .map(Yaml::new)
                    .orElse(ABSENT);
        } catch (MarkedYAMLException e) {
            String problem = e.getProblem() == null ? e.getContext() : e.getProblem();
            Mark mark = e.getProblemMark();
            throw mark == null
                    ? new Invalid(problem, reader.getLine() + 1, 0)
                    : new Invalid(problem, mark.getLine() + 1, mark.getColumn() + 1);
        } catch (RuntimeException e) {
            // The parser reports some errors with exceptions of the JDK, such as an escape sequence beyond Unicode.
            throw new Invalid(e.getMessage(), reader.getLine() + 1, 0);
        }
    }

    public static boolean allows(int codePoint) {
        return StreamReader.isPrintable(codePoint);
    }

    public int line() {
        return node.getStartMark().getLine() + 1;
    }

    public boolean isText() {
        return node instanceof ScalarNode;
    }

    public boolean isList() {
        return node instanceof SequenceNode;
    }

    public boolean isMapping() {
        return node instanceof MappingNode;
    }

    /** Whether it is a plain scalar. */
    public boolean isPlain() {
        return node instanceof ScalarNode scalar && scalar.isPlain();
    }

    /** Whether it stands for no value, as after a key whose entries are all commented out. */
    public boolean isAbsent() {
        return isPlain() && NO_VALUE.contains(text());
    }

    /** Whether YAML 1.1 gives it a type, such as {@code bool}. */
    public boolean isOfType(String type) {
        return node.getTag().getValue().equals(Tag.PREFIX + type);
    }

    /** A tag that no value has by itself. */
    public Optional<String> tag() {
        return Optional.of(node.getTag())
                .filter(tag -> !USUAL_TAGS.contains(tag))
                .map(Tag::getValue);
    }

    public Optional<String> anchor() {
        return Optional.ofNullable(node.getAnchor());
    }

    /** Empty unless it is a text. */
    public String text() {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    /** Empty unless it is a list. */
    public List<Yaml> items() {
        return node instanceof SequenceNode list
                ? list.getValue().stream().map(Yaml::new).toList()
                : List.of();
    }

    /** Empty unless it is a mapping. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        Map<String, Integer> lines = new HashMap<>();
        for (NodeTuple tuple : node instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
            Yaml key = new Yaml(tuple.getKeyNode());
            Integer earlier = key.isText() ? lines.putIfAbsent(key.text(), key.line()) : null;
            entries.add(new Entry(key, new Yaml(tuple.getValueNode()), earlier == null ? 0 : earlier));
        }
        return entries;
    }
}
