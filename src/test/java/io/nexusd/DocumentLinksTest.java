package io.nexusd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the links of the manual lead to a file and a heading, and that the index of decisions is complete. */
class DocumentLinksTest {
    private static final Pattern CODE_BLOCK = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern PAGE_NAME = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");

    @Test
    void shouldFindTheTargetOfEveryLink() throws IOException {
        List<Path> pages = new ArrayList<>(pagesIn(".", 1));
        pages.addAll(pagesIn("docs", 3));
        pages.addAll(pagesIn("clients", 2));
        pages.addAll(pagesIn("deploy", 3));
        pages.addAll(pagesIn("examples", 2));
        pages.addAll(pagesIn("scripts", 1));
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : linksOf(page)) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(target)
                        || (parts.length == 2 && !anchorsOf(target).contains(parts[1]))) {
                    broken.add(page + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void shouldFindThePagesThatErrorsAlertsAndCommentsName() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : sources()) {
            for (MatchResult name : PAGE_NAME
                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .toList()) {
                Path page = Path.of(name.group(1));
                if (!Files.exists(page)
                        || (name.group(2) != null && !anchorsOf(page).contains(name.group(2)))) {
                    broken.add(file + ": " + name.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void shouldListEveryPageInTheContents() throws IOException {
        List<String> pages = pagesIn("docs", 2).stream()
                .filter(page -> page.getNameCount() == 3 && !page.startsWith("docs/adr"))
                .map(page -> page.getName(1) + "/" + page.getFileName())
                .toList();
        assertThat(linksOf(Path.of("docs/README.md"))).containsAll(pages);
    }

    /** {@code ReadmeExamplesIT} and the tests of the libraries run the examples of their pages. */
    @Test
    void shouldTakeTheWorkersOfTheGuideFromThePagesOfTheLibraries() throws IOException {
        List<String> examples = CODE_BLOCK
                .matcher(Files.readString(Path.of("docs/clients/guide.md")))
                .results()
                .map(MatchResult::group)
                .toList();
        for (String language : List.of("python", "js", "go", "java")) {
            assertThat(Files.readString(Path.of("clients", language, "README.md")))
                    .contains(examples.stream()
                            .filter(example -> example.startsWith("```" + language + "\n"))
                            .toList());
        }
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String directory : List.of(
                "src/main/java",
                "bridge/src/main",
                "src/main/proto",
                "src/main/resources",
                "src/main/console/src",
                "clients/go",
                "clients/js/src",
                "clients/python/src",
                "bin",
                "conf",
                "deploy",
                "k8s",
                ".ci")) {
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }

    @Test
    void shouldListEveryDecisionInTheIndex() throws IOException {
        List<String> records = pagesIn("docs/adr", 1).stream()
                .map(page -> page.getFileName().toString())
                .filter(name -> !name.equals("README.md"))
                .toList();
        assertThat(linksOf(Path.of("docs/adr/README.md"))).containsAll(records);
    }

    private static List<Path> pagesIn(String directory, int depth) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(directory), depth)) {
            List<Path> pages =
                    files.filter(file -> file.toString().endsWith(".md")).toList();
            assertThat(pages).as("pages in " + directory).isNotEmpty();
            return pages;
        }
    }

    private static List<String> linksOf(Path page) throws IOException {
        return RELATIVE_LINK
                .matcher(proseOf(page))
                .results()
                .map(link -> link.group(1))
                .toList();
    }

    /** The anchors that GitHub gives to the headings of a page. */
    private static List<String> anchorsOf(Path page) throws IOException {
        return proseOf(page)
                .lines()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .toList();
    }

    private static String proseOf(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }
}
