package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fails each disk call of a replica move in turn. Whatever fails, the log stays usable in one
/// directory, the controller knows which, and nothing is left locked or open.
final class FailedMoveTest {
    private static final int RECORDS = 12;

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "WRITE", "FORCE", "RENAME", "SYNC_DIRECTORY", "LIST"})
    void survivesAFullTargetAtAnyCall(DiskCall call) throws IOException {
        assertSurvivesEachFailure(call, DiskError.NO_SPACE);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "WRITE", "FORCE", "RENAME", "SYNC_DIRECTORY", "LIST"})
    void survivesABrokenTargetAtAnyCall(DiskCall call) throws IOException {
        assertSurvivesEachFailure(call, DiskError.INPUT_OUTPUT);
    }

    @Test
    void movedLogRemembersItsLossAfterARestart() throws IOException {
        var node = new MovingNode(1);
        node.start();
        node.append(2);
        Path segment = A.resolve("orders-0/00000000000000000000.log");
        node.disk.flipBit(segment, node.mount.sizeBytes(segment) * 8 - 1);
        node.disk.kill();
        node.start();
        assertThat(node.directories.hasLostRecords(ORDERS)).isTrue();

        move(node);
        node.directories.close(1);
        node.start();

        assertThat(node.logDirectory()).isEqualTo(B);
        assertThat(node.directories.hasLostRecords(ORDERS)).isTrue();
    }

    private static void assertSurvivesEachFailure(DiskCall call, DiskError error)
            throws IOException {
        int nth = 1;
        while (survivesFailure(call, nth, error)) {
            nth++;
        }
        assertThat(nth).as("failed calls").isGreaterThan(1);
    }

    /// @return false if the move has fewer such calls
    private static boolean survivesFailure(DiskCall call, int nth, DiskError error)
            throws IOException {
        var node = new MovingNode(nth);
        node.start();
        node.append(RECORDS);
        List<String> values = TestNode.values(node.log());
        node.disk.fail(call, path -> path.startsWith(B), nth, error);

        move(node);

        if (!node.disk.hasHadTrouble(B)) {
            return false;
        }
        node.disk.cancelFailures();
        // A full directory rejects appends for a moment.
        node.tasks.runForMs(2_000);
        String failure = call + " number " + nth;
        assertThat(node.directories.isOffline(A)).as(failure).isFalse();
        if (node.directories.get(ORDERS) == null) {
            assertThat(node.directories.isOffline(B)).as(failure).isTrue();
        } else {
            assertThat(node.assigned).as(failure).isEqualTo(id(node.logDirectory()));
            assertThat(node.log().maintenance().isCleaningPaused()).as(failure).isFalse();
            node.append(1);
            values = Stream.concat(values.stream(), Stream.of("value 12 of epoch 0")).toList();
            assertThat(TestNode.values(node.log())).as(failure).isEqualTo(values);
        }
        node.directories.close(1);
        node.disk.cutPower();
        assertThat(TestNode.values(node.start())).as(failure).isEqualTo(values);
        return true;
    }

    private static void move(MovingNode node) {
        node.move(B);
        assertThat(node.tasks.runUntil(() -> node.directories.moves().count() == 0, 600_000))
                .as("the move ends")
                .isTrue();
        node.tasks.runDue();
    }
}
