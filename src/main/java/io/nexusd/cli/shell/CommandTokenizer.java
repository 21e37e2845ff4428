package io.nexusd.cli.shell;

import io.nexusd.cli.CliException;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words at white space. Single or double quotes group a word; a backslash escapes the next character, except in
 * single quotes. The prompt and scripts both use it instead of the parser of JLine, which a script would otherwise have to load.
 */
public final class CommandTokenizer {
    private CommandTokenizer() {}

    /**
     * Returns the words of a line.
     *
     * @throws CliException if a quote is not closed
     */
    public static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean inWord = false;
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '\\' && quote != '\'' && i + 1 < line.length()) {
                i++;
                word.append(line.charAt(i));
                inWord = true;
            } else if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else {
                    word.append(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                inWord = true;
            } else if (Character.isWhitespace(c)) {
                if (inWord) {
                    words.add(word.toString());
                    word.setLength(0);
                    inWord = false;
                }
            } else {
                word.append(c);
                inWord = true;
            }
        }
        if (quote != 0) {
            throw new CliException(
                    CliException.USAGE,
                    "the quote " + quote + " is not closed; close it on the same line, or write \\" + quote);
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }
}
