package dev.odradek.compat.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the structure of the manual. The `*PageIT` classes run its commands.
class ManualTest {
    private static final Path ROOT = Home.checkout();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)(?:#([^)]+))?\\)");
    private static final Pattern ALERT =
            Pattern.compile("(?s)- alert: (\\w+).*?runbook_url: (\\S+)");
    private static final Pattern ALERT_ROW =
            Pattern.compile("(?m)^\\| `(\\w+)` \\| \\[.+]\\((.+)\\)");
    private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z][a-z]\\w+)[`#]");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern QUOTED_MESSAGE = Pattern.compile("(?m)^\\| `([^`]+)`");

    @Test
    void everyOperatingPageWithCommandsIsReadByATest() throws IOException {
        String tests =
                files(ROOT.resolve("compat-tests/src/test/java"), "IT.java").stream()
                        .map(ManualTest::read)
                        .collect(joining());
        var untested = new ArrayList<Path>();
        for (Path page : operatingPages()) {
            if (!Page.read(page).headings().isEmpty()
                    && !tests.contains("Page.read(\"" + DOCS.relativize(page) + "\")")) {
                untested.add(page);
            }
        }

        assertThat(untested).isEmpty();
    }

    /// A block without a language would escape the tests of commands and of settings.
    @ParameterizedTest
    @MethodSource("pages")
    void codeBlocksHaveALanguage(Path page) throws IOException {
        assertThat(Page.read(page).blocks()).noneMatch(block -> block.language().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksResolve(Path page) {
        var broken = new ArrayList<String>();
        for (MatchResult link : LINK.matcher(read(page)).results().toList()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            if (!Files.exists(target)
                    || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
                broken.add(link.group());
            }
        }

        assertThat(broken).isEmpty();
    }

    @Test
    void alertsLinkToSectionsThatExist() {
        String rules = read(ROOT.resolve("package/monitoring/alerts.yml"));

        assertThat(ALERT.matcher(rules).results().map(rule -> rule.group(2).split("#")))
                .isNotEmpty()
                .allSatisfy(link -> assertThat(anchors(ROOT.resolve(link[0]))).contains(link[1]));
    }

    @Test
    void runbookListsEveryAlertWithItsLink() {
        String rules = read(ROOT.resolve("package/monitoring/alerts.yml"));
        String rows =
                read(DOCS.resolve("operating/runbook-alerts.md"))
                        .replace("](#", "](runbook-alerts.md#");

        assertThat(
                        ALERT_ROW
                                .matcher(rows)
                                .results()
                                .map(row -> row.group(1) + " docs/operating/" + row.group(2)))
                .isNotEmpty()
                .containsExactlyElementsOf(
                        ALERT.matcher(rules)
                                .results()
                                .map(rule -> rule.group(1) + " " + rule.group(2))
                                .sorted()
                                .toList());
    }

    @Test
    void consoleLinksToSectionsThatExist() {
        String links =
                read(
                        ROOT.resolve(
                                "broker/console/src/main/resources/dev/odradek/broker/console/web/ui/runbooks.js"));

        assertThat(
                        Pattern.compile("[A-Z]: '(.*)'")
                                .matcher(links)
                                .results()
                                .map(link -> link.group(1).split("#")))
                .isNotEmpty()
                .allSatisfy(link -> assertThat(anchors(DOCS.resolve(link[0]))).contains(link[1]));
    }

    @Test
    void indexLinksToEveryPage() throws IOException {
        Path index = DOCS.resolve("README.md");
        String links = read(index);

        assertThat(files(DOCS, ".md"))
                .filteredOn(page -> !page.equals(index))
                .filteredOn(page -> !links.contains("(" + DOCS.relativize(page)))
                .isEmpty();
    }

    /// The first column quotes a message, with `...` in place of its variable parts.
    @Test
    void troubleshootingQuotesMessagesThatExist() throws IOException {
        var sources = new StringBuilder();
        for (String module :
                List.of("base", "wire", "log", "raft", "groups", "broker", "commands")) {
            files(ROOT.resolve(module), ".java").stream()
                    .filter(file -> file.toString().contains("/src/main/"))
                    .forEach(file -> sources.append(read(file).replaceAll("\"\\s*\\+\\s*\"", "")));
        }
        files(ROOT.resolve("bin"), ".sh").forEach(script -> sources.append(read(script)));
        List<String> fragments =
                QUOTED_MESSAGE
                        .matcher(read(DOCS.resolve("operating/troubleshooting.md")))
                        .results()
                        .flatMap(message -> Stream.of(message.group(1).split("\\.\\.\\.")))
                        .map(String::strip)
                        .toList();

        assertThat(fragments)
                .isNotEmpty()
                .filteredOn(fragment -> sources.indexOf(fragment) < 0)
                .isEmpty();
    }

    @Test
    void shortcutsNameClassesThatExist() throws IOException {
        var sources = new HashSet<String>();
        for (String module :
                List.of(
                        "base",
                        "wire",
                        "log",
                        "raft",
                        "groups",
                        "broker",
                        "cluster-simulation",
                        "compat-tests/src")) {
            files(ROOT.resolve(module), ".java")
                    .forEach(file -> sources.add(file.getFileName().toString()));
        }

        assertThat(
                        CLASS_NAME
                                .matcher(read(DOCS.resolve("internals/shortcuts.md")))
                                .results()
                                .map(name -> name.group(1) + ".java"))
                .isNotEmpty()
                .filteredOn(file -> !sources.contains(file))
                .isEmpty();
    }

    static List<Path> operatingPages() throws IOException {
        return files(DOCS.resolve("operating"), ".md");
    }

    static List<Path> pages() throws IOException {
        var pages = new ArrayList<>(files(DOCS, ".md"));
        Stream.of("README.md", "CHANGELOG.md", "SECURITY.md", "CONTRIBUTING.md")
                .map(ROOT::resolve)
                .forEach(pages::add);
        return pages;
    }

    private static List<String> anchors(Path page) {
        return HEADING.matcher(read(page))
                .results()
                .map(heading ->
                        heading.group(1)
                                .toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\w -]", "")
                                .replace(' ', '-'))
                .toList();
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
