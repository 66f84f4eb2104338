package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class DifferencesTest {
    @Test
    void everyDifferenceLinksToASectionOfTheManual() throws IOException {
        for (Differences.Difference difference : Differences.ALL) {
            String[] link = difference.page().split("#", 2);
            List<String> anchors =
                    Files.readAllLines(Path.of("../docs", link[0])).stream()
                            .filter(line -> line.startsWith("#"))
                            .map(line ->
                                    line.replaceFirst("#+ ", "")
                                            .replace(' ', '-')
                                            .toLowerCase(Locale.ROOT))
                            .toList();
            if (link.length == 2) {
                assertThat(anchors).contains(link[1]);
            }
        }
    }
}
