package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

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
}
