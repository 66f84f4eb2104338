package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WithoutTieringIT {
    @Test
    void nodeLoadsNoClassOfTieredStorage() throws IOException {
        try (Node node = Node.create("tiering-none", Map.of())) {
            Path loaded = node.directory().resolve("loaded.txt");
            // With the AOT cache, the JVM loads every class of the training run at startup.
            node.environment("KAFKA_OPTS", "-XX:AOTMode=off -Xlog:class+load:file=" + loaded);
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);

            assertThat(Files.readAllLines(loaded))
                    .anyMatch(line -> line.contains(".broker.BrokerServer "))
                    .filteredOn(line -> line.matches(".* dev\\.odradek\\.broker\\.(tier|s3)\\..*"))
                    .isEmpty();
        }
    }
}
