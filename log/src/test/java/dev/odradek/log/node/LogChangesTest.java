package dev.odradek.log.node;

import static dev.odradek.log.node.MachineNode.orders;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.TOPIC;
import static dev.odradek.log.node.MovingNode.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the changes of the metadata thread, which must not wait for a stalled directory.
final class LogChangesTest {
    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private LogChanges changes() {
        return node.directories.changes();
    }

    private @Nullable PartitionLog create(int partition, @Nullable Uuid directoryId) {
        return node.call(
                () -> changes().create(orders(partition), TOPIC, node.config, directoryId));
    }

    @Test
    void deletesAndMarksLogsInAllDirectories() {
        node.create(0, A, 1);
        node.create(1, B, 1);
        node.create(2, C, 1);

        changes().delete(List.of(orders(0), orders(1), orders(7)));
        changes().markStray(List.of(orders(2)));

        assertThat(node.directories.all()).isEmpty();
        assertThat(node.names(A)).singleElement().asString().endsWith("-delete");
        assertThat(node.names(C)).singleElement().asString().endsWith("-stray");
    }

    @Test
    void deletionInAStalledDirectoryStaysPendingWhileOthersFinish() {
        node.create(0, A, 1);
        node.create(1, B, 1);
        node.stall(A);

        assertThat(node.timeMs(() -> changes().delete(List.of(orders(0), orders(1))))).isZero();

        assertThat(changes().isStalled(orders(0))).isTrue();
        assertThat(changes().isPending(orders(1))).isFalse();
        assertThat(changes().isStalled(orders(1))).isFalse();

        node.resume(A);
        assertThat(changes().isPending(orders(0))).isFalse();
        assertThat(node.names(A)).singleElement().asString().endsWith("-delete");
    }

    @Test
    void deletionFollowsAPendingCreation() {
        node.stall(A);
        assertThat(create(0, id(A))).isNull();

        node.timeMs(() -> changes().delete(List.of(ORDERS)));
        assertThat(changes().isStalled(ORDERS)).isTrue();
        node.resume(A);

        assertThat(node.directories.all()).isEmpty();
    }

    @Test
    void changeOfAMovingLogDoesNotHoldUpItsSourceDirectory() {
        node.create(0, A, 1);
        node.directories.moves().limits(0, Double.MAX_VALUE);
        node.move(0, B);
        node.stall(B);

        node.timeMs(() -> changes().delete(List.of(ORDERS)));

        assertThat(changes().isPending(ORDERS)).isTrue();
        assertThat(create(1, id(A))).isNotNull();
    }

    private void leaveOnlyAFutureLog() throws IOException {
        node.create(0, A, 0);
        node.move(0, B);
        node.stop();
        node.mount().deleteTree(A.resolve("orders-0"));
        node.open();
    }

    @Test
    void creationPromotesAFutureLogWithoutASource() throws IOException {
        leaveOnlyAFutureLog();

        assertThat(create(0, id(B))).isSameAs(node.log(0));
        assertThat(node.names(B)).containsExactly("orders-0");
    }

    @Test
    void deletesAFutureLogWithoutASource() throws IOException {
        leaveOnlyAFutureLog();

        changes().delete(List.of(ORDERS));

        assertThat(node.directories.futures()).isEmpty();
    }

    @Test
    void newLogAvoidsADirectoryWhoseStallIsNotYetKnown() {
        node.machine.device(A).stall();

        assertThat(create(0, null)).isNotNull();
        assertThat(create(1, null)).isNotNull();

        assertThat(node.directories.all()).extracting(log -> log.io().path()).containsOnly(B, C);
    }

    @ParameterizedTest
    @CsvSource({"99, false", "100, true"})
    void probesADirectoryAtMostEveryHundredMilliseconds(long laterMs, boolean probes) {
        create(0, null);
        node.directories.delete(ORDERS);
        node.tasks.runForMs(laterMs);
        List<Path> lookups = node.record(DiskCall.LOOK);

        create(1, null);

        assertThat(lookups.getFirst().equals(A)).isEqualTo(probes);
    }

    @Test
    void deletionIsDurable() {
        Path segment = A.resolve("orders-0/00000000000000000000.log");
        node.create(0, A, 1).maintenance().flush();
        assertThat(node.disk.durable(segment)).isNotNull();

        changes().delete(List.of(ORDERS));

        assertThat(node.disk.durable(segment)).isNull();
    }
}
