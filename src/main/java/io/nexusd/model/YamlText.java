package io.nexusd.model;

import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses every YAML file of a user into its node tree. No objects are constructed, so values keep their text and tags have no effect. */
public final class YamlText {
    private static final int MAX_DEPTH = 10;

    private YamlText() {}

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

    /** Returns the root of a text; empty if it has no document. */
    public static Optional<Node> parse(String text) throws Invalid {
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(MAX_DEPTH);
        // Aliases of collections have no use here, and a few lines of them can expand to gigabytes.
        options.setMaxAliasesForCollections(0);
        options.setAllowRecursiveKeys(false);
        StreamReader reader = new StreamReader(text);
        try {
            return Optional.ofNullable(
                    new Composer(new ParserImpl(reader, options), new Resolver(), options).getSingleNode());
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
}
