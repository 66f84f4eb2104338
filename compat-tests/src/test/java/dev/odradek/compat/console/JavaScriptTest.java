package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Biome;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Format and lint rules for the JavaScript of the console and of the tests.
class JavaScriptTest {
    @BeforeAll
    static void findBiome() {
        Biome.require();
    }

    @Test
    void allFilesAreFormattedAndHaveNoLintFindings() {
        Child.Ended result = Biome.check(Home.checkout());

        assertThat(result.status())
                .withFailMessage("%s%nCONTRIBUTING.md shows how to apply the format.", result.err())
                .isZero();
    }

    @Test
    void reportsPlantedFindings(@TempDir Path project) throws IOException {
        for (String file : List.of("biome.jsonc", ".gitignore")) {
            Files.copy(Home.checkout().resolve(file), project.resolve(file));
        }
        Path web = project.resolve("broker/console/src/main/resources/console/web");
        Files.createDirectories(web);
        Files.writeString(web.resolve("layout.js"), "export const  name = 'a'\n");
        Files.writeString(
                web.resolve("page.js"),
                "import { unknown } from './layout.js'\n\nunknown(undeclared)\n");

        Child.Ended result = Biome.check(project);

        assertThat(result.status()).isNotZero();
        assertThat(result.err())
                .contains("layout.js format", "noUnresolvedImports", "noUndeclaredVariables");
    }
}
