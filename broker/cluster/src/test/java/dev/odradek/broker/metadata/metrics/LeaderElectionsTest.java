package dev.odradek.broker.metadata.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class LeaderElectionsTest {
    private static final Uuid ORDERS = new Uuid(7, 1);

    private final LeaderElections elections = new LeaderElections(new SimClock());
    private ClusterImage image = ClusterImage.EMPTY;
    private long offset;

    @Test
    void logsOnlyUncleanElections() {
        apply(new TopicRecord().name("orders").topicId(ORDERS));
        apply(
                new PartitionRecord()
                        .topicId(ORDERS)
                        .partitionId(0)
                        .leader(1)
                        .leaderEpoch(0)
                        .replicas(List.of(1, 2, 3))
                        .isr(List.of(1, 2)));

        try (var log = new CapturedLog(LeaderElections.class.getName(), Level.WARNING)) {
            apply(election(2));
            apply(election(3).leaderRecoveryState(LeaderRecoveryState.RECOVERING.code()));

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("Unclean leader election for orders-0: broker 3 leads in epoch 2");
        }
    }

    private static PartitionChangeRecord election(int leader) {
        return new PartitionChangeRecord()
                .topicId(ORDERS)
                .partitionId(0)
                .leader(leader)
                .isr(List.of(leader));
    }

    private void apply(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(new Provenance(offset++, 1, 0));
        elections.onImage(delta, image);
    }
}
