package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StrayLogsTest {
    private final MovingNode node = new MovingNode(1);

    @BeforeEach
    void markStray() {
        node.start();
        for (int i = 0; i < 3; i++) {
            node.append(2);
            node.log().roll();
        }
        assertThat(node.directories.markStray(ORDERS)).isTrue();
    }

    @Test
    void keepsTheFilesAcrossARestartWithoutLoadingThem() {
        node.disk.cutPower();
        node.open();

        assertThat(node.directories.get(ORDERS)).isNull();
        assertThat(node.names(A)).singleElement().asString().endsWith("-stray");
    }

    @Test
    void ignoresAPartitionWithoutALog() {
        assertThat(node.directories.markStray(ORDERS)).isFalse();
        assertThat(node.names(A)).hasSize(1);
    }

    @Test
    void trimKeepsTheSegmentThatBeginsAtTheOffset() {
        node.directories.strays().trim(ORDERS, 2);
        node.tasks.runDue();

        List<String> files = node.disk.peekNames(A.resolve(node.names(A).getFirst()));
        assertThat(files)
                .noneMatch(name -> name.startsWith("00000000000000000000."))
                .contains("00000000000000000002.log", "00000000000000000004.log");
    }

    @Test
    void trimKeepsTheSegmentThatContainsTheOffset() throws IOException {
        Path stray = A.resolve(node.names(A).getFirst());
        node.mount.writeAtomically(stray.resolve("00000000000000000003.snapshot"), new byte[0]);

        node.directories.strays().trim(ORDERS, 3);
        node.tasks.runDue();

        assertThat(node.disk.peekNames(stray)).contains("00000000000000000002.log");
    }

    @Test
    void deletesTheFilesOnRequest() {
        node.directories.strays().delete(ORDERS);
        node.tasks.runDue();

        assertThat(node.names(A)).isEmpty();
    }
}
