package dev.odradek.log.node;

import static dev.odradek.log.node.MachineNode.orders;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.DirectoryHealth;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests in which directory a new log is created.
final class DirectoryPlacementTest {
    private static final int PREFERENCES_MAX = 10_000;

    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void assertCounts(Integer... counts) {
        assertThat(node.directories.online().stream().map(node.directories::countIn))
                .containsExactly(counts);
    }

    @Test
    void countsFollowCreationsRestartsMovesAndDeletions() {
        node.create(0, A, 0);
        node.create(1, A, 0);
        node.create(2, B, 0);
        assertCounts(2, 1, 0);

        node.open();
        assertCounts(2, 1, 0);

        node.move(0, C);
        node.awaitMoves();
        assertCounts(1, 1, 1);

        node.directories.delete(orders(2));
        assertCounts(1, 0, 1);
        assertThat(node.place(3)).isEqualTo(B);
    }

    @Test
    void offlineDirectoryCountsNoLogs() {
        node.create(0, A, 0);
        LogDirectory failed = node.directory(A);

        failed.health().failed("test");
        node.tasks.runDue();

        assertThat(node.directories.countIn(failed)).isZero();
    }

    @Test
    void replicaOfAnUnknownDirectoryIsPlacedIfNoneIsOffline() {
        PartitionLog log = node.directories.create(ORDERS, TOPIC, node.config, new Uuid(9, 9));

        assertThat(log.io().path()).isEqualTo(A);
    }

    @Test
    void avoidsAStalledDirectory() {
        node.stall(A);

        assertThat(node.place(0)).isEqualTo(B);
    }

    @Test
    void prefersABusyDirectoryToAStalledOne() {
        node.stall(A);
        var placement = new DirectoryPlacement(node.directories.online(), MachineNode.PATHS);

        assertThat(placement.choose(ORDERS, null, _ -> 0, _ -> false).path()).isEqualTo(B);
    }

    @Test
    void weakPreferenceYieldsToAnEarlierOne() {
        LogMoves moves = node.directories.moves();
        moves.prefer(orders(0), B.toString());
        moves.preferUnlessPreferred(orders(0), C);
        moves.preferUnlessPreferred(orders(1), C);

        assertThat(node.place(0)).isEqualTo(B);
        assertThat(node.place(1)).isEqualTo(C);
    }

    @Test
    void atTheLimitOnlyExistingPreferencesChange() {
        LogMoves moves = node.directories.moves();
        for (int i = 0; i < PREFERENCES_MAX; i++) {
            moves.prefer(orders(i), B.toString());
        }

        moves.prefer(orders(PREFERENCES_MAX), C.toString());
        moves.preferUnlessPreferred(orders(PREFERENCES_MAX), C);
        moves.prefer(orders(0), C.toString());

        assertThat(node.place(PREFERENCES_MAX)).isEqualTo(A);
        assertThat(node.place(0)).isEqualTo(C);
    }

    @Test
    void deletionDiscardsThePreference() {
        node.directories.moves().prefer(orders(0), C.toString());
        node.directories.moves().prefer(orders(1), C.toString());

        node.directories.delete(orders(0));
        node.directories.changes().delete(List.of(orders(1)));

        assertThat(node.place(0)).isEqualTo(A);
        assertThat(node.place(1)).isEqualTo(B);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void logWhoseDirectoryFailsDuringItsCreationIsDeletedIfEmpty(int records) throws IOException {
        node.create(0, A, records).maintenance().abandon();
        node.mount().rename(A.resolve("orders-0"), A.resolve("orders-1"));
        DirectoryHealth health = node.directory(A).health();
        node.before(DiskCall.LOOK, A.resolve("orders-1")::equals, () -> health.failed("test"));

        assertThatThrownBy(() -> node.create(1, A, 0)).hasMessageContaining("has failed");

        assertThat(node.names(A)).hasSize(records == 0 ? 0 : 1);
        assertThat(node.disk.openFiles()).isEmpty();
    }
}
