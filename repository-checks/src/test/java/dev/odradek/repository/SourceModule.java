package dev.odradek.repository;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;

/// A Maven module, as its POM and its sources define it.
record SourceModule(Path folder) {
    /// Returns the outermost packages, relative to `dev.odradek`. The package `broker` is left out,
    /// because it encloses those of many modules.
    List<String> packages() throws IOException {
        Path root = folder.resolve("src/main/java/dev/odradek");
        try (Stream<Path> files = Files.walk(root)) {
            List<String> all =
                    files.filter(Files::isRegularFile)
                            .map(file ->
                                    root.relativize(file.getParent()).toString().replace('/', '.'))
                            .filter(name -> !name.equals("broker"))
                            .distinct()
                            .toList();
            return all.stream()
                    .filter(name -> all.stream().noneMatch(outer -> name.startsWith(outer + ".")))
                    .toList();
        }
    }

    /// Returns the artifact IDs of the modules that this one declares, except those for tests.
    List<String> dependencies() throws Exception {
        return select(
                "/project/dependencies/dependency[groupId='dev.odradek']"
                        + "[not(type='test-jar' or scope='test')]/artifactId");
    }

    /// Returns the folders of the modules that this POM always builds.
    List<String> modules() throws Exception {
        return select("/project/modules/module");
    }

    private List<String> select(String xpath) throws Exception {
        var pom =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(folder.resolve("pom.xml").toFile());
        var texts = new ArrayList<String>();
        XPathFactory.newInstance()
                .newXPath()
                .evaluateExpression(xpath, pom, XPathNodes.class)
                .forEach(node -> texts.add(node.getTextContent()));
        return texts;
    }
}
