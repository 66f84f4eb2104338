package dev.odradek.controller.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.RandomMetadata;
import dev.odradek.raft.driver.CommittedBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionIndexTest {
    @Test
    void incrementalIndexMatchesRebuiltIndex() {
        for (long seed = 0; seed < 20; seed++) {
            var random = new RandomMetadata(seed);
            var history = new ClusterHistory();
            long offset = 0;
            var records = random.first();
            for (int step = 0; step < 400; step++) {
                long last = offset + records.size() - 1;
                history.replayCommitted(new CommittedBatch(offset, last, 1, 10, records, 100));
                offset = last + 1;
                records = List.of(random.next(history.newest().image()));
            }

            var image = history.newest().image();
            var whole =
                    PartitionIndex.EMPTY.after(
                            ImageDelta.between(ClusterImage.EMPTY, image).topics());
            assertThat(history.newest().partitions()).as("seed " + seed).isEqualTo(whole);
        }
    }
}
