package dev.odradek.balance.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicaTableTest {
    @Test
    void agreesWithSortedMap() {
        Seeds.forEach(
                50,
                seed -> {
                    var random = new SplittableRandom(seed);
                    var expected = new TreeMap<PartitionId, ReplicaLoad>();
                    ReplicaTable table = ReplicaTable.EMPTY;
                    for (int round = 0; round < 20; round++) {
                        var changes = new LinkedHashMap<PartitionId, ReplicaReport>();
                        for (int left = random.nextInt(12); left > 0; left--) {
                            var id =
                                    new PartitionId(
                                            new Uuid(random.nextInt(-1, 2), 7), random.nextInt(8));
                            var load =
                                    new ReplicaLoad(
                                            random.nextLong(Long.MAX_VALUE),
                                            random.nextInt(1 << 24),
                                            random.nextInt(1 << 24));
                            changes.put(
                                    id,
                                    random.nextInt(3) == 0
                                            ? ReplicaReport.removed(id)
                                            : new ReplicaReport(id, ReplicaRole.FOLLOWER, load));
                        }
                        Map<PartitionId, ReplicaLoad> snapshot = table.asMap();
                        table = table.with(List.copyOf(changes.values()));
                        assertThat(snapshot).isEqualTo(expected);

                        changes.forEach((id, change) ->
                                expected.compute(
                                        id,
                                        (_, _) ->
                                                change.role() == ReplicaRole.REMOVED
                                                        ? null
                                                        : change.load()));
                        assertThat(table.asMap()).containsExactlyEntriesOf(expected);
                        assertThat(expected).isEqualTo(table.asMap());
                    }
                });
    }
}
