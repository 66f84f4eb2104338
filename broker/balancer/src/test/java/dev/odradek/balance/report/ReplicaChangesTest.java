package dev.odradek.balance.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaChangesTest {
    @ParameterizedTest
    @CsvSource({"CATCHING_UP, 1", "FOLLOWER, 0"})
    void reportsSlightGrowthOnlyOfACopy(ReplicaRole role, int changes) {
        assertThat(ReplicaChanges.between(table(role, 1_000_000), table(role, 1_000_001)))
                .hasSize(changes);
    }

    private static ReplicaTable table(ReplicaRole role, long sizeBytes) {
        var partition = new PartitionId(new Uuid(1, 1), 0);
        return ReplicaTable.EMPTY.with(
                List.of(new ReplicaReport(partition, role, new ReplicaLoad(sizeBytes, 0, 0))));
    }
}
