package dev.odradek.groups.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OffsetTableTest {
    @Test
    void sizeDependsOnlyOnTheContent() {
        var random = new SplittableRandom(1);
        var table = new OffsetTable(new UndoLog());
        for (int step = 0; step < 2_000; step++) {
            String groupId = "g".repeat(random.nextInt(3));
            var partition = new TopicPartition("t" + random.nextInt(2), random.nextInt(2));
            if (random.nextBoolean()) {
                String metadata = "m".repeat(random.nextInt(3));
                table.put(
                        groupId,
                        partition,
                        new CommittedOffset(1, 0, metadata, 0, -1, Uuid.ZERO, 0, false));
            } else {
                table.remove(groupId, partition);
            }

            var copy = new OffsetTable(new UndoLog());
            table.groupIds()
                    .forEach(
                            id -> table.of(id).forEach((key, offset) -> copy.put(id, key, offset)));
            assertThat(table.heapBytes()).isEqualTo(copy.heapBytes());
        }
    }
}
