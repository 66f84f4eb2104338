package dev.odradek.broker.console.cluster;

import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.pcollections.TreePMap;

/// Builds the metadata of topics.
public final class TestTopics {
    private TestTopics() {}

    /// Returns a topic in which each partition is on the broker with the same number.
    public static TopicImage spreadOver(int brokers) {
        TreePMap<Integer, PartitionRegistration> partitions = TreePMap.empty();
        for (int id = 0; id < brokers; id++) {
            partitions = partitions.plus(id, on(id));
        }
        return new TopicImage("t", Uuid.ZERO, partitions);
    }

    private static PartitionRegistration on(int broker) {
        return new PartitionRegistration(
                List.of(broker),
                List.of(Uuid.ZERO),
                List.of(broker),
                List.of(),
                List.of(),
                broker,
                LeaderRecoveryState.RECOVERED,
                0,
                0,
                List.of(),
                List.of());
    }
}
