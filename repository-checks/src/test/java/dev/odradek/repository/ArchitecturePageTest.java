package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares `docs/internals/architecture.md` with the POMs and the sources.
class ArchitecturePageTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern ARROWS = Pattern.compile("(\\w+) --> (.+)");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)`[^|]*\\|([^|]+)");
    private static final Pattern WORD = Pattern.compile("(\\w+)");
    private static final Pattern CODE = Pattern.compile("`(.+?)`");

    @Test
    void diagramShowsEveryDependency() throws Exception {
        var expected = new ArrayList<String>();
        for (Path folder : modulesMatching("(?!compat-tests|benchmarks).*")) {
            for (String artifact : new SourceModule(folder).dependencies()) {
                expected.add(
                        pair(folder, artifact.replaceFirst("odradek-(broker-|commands-)?", "")));
            }
        }

        assertThat(pairsIn("# Architecture", ARROWS, WORD))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void tableListsThePackagesOfEveryBrokerModule() throws Exception {
        var expected = new ArrayList<String>();
        for (Path folder : modulesMatching("broker(?!/parent).*|commands.*")) {
            for (String name : new SourceModule(folder).packages()) {
                String fullName = "dev.odradek." + name;
                expected.add(pair(folder, fullName.replace("dev.odradek.broker.", "")));
            }
        }

        assertThat(pairsIn("## Broker modules", ROW, CODE))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    private static List<Path> modulesMatching(String regex) throws Exception {
        List<String> all = new SourceModule(ROOT).modules();
        return all.stream().filter(name -> name.matches(regex)).map(ROOT::resolve).toList();
    }

    /// @param line matches a module's name, and the text in which `item` finds its items
    private static Stream<String> pairsIn(String heading, Pattern line, Pattern item)
            throws IOException {
        String page = Files.readString(ROOT.resolve("docs/internals/architecture.md"));
        int start = page.indexOf(heading);
        return line.matcher(page.substring(start, page.indexOf("\n#", start)))
                .results()
                .flatMap(row ->
                        item.matcher(row.group(2))
                                .results()
                                .map(each -> pair(Path.of(row.group(1)), each.group(1))));
    }

    private static String pair(Path module, String item) {
        return module.getFileName() + ": " + item;
    }
}
