package dev.odradek.broker.replica.local;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.RemoteRestorer;
import dev.odradek.broker.partition.RemoteStatus;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.controller.config.ConfigControl;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // JUnit initializes the fields.
class RestoreHoldsTest {
    private static final TopicRestore RECORDING = new TopicRestore(false, TOPIC_ID, 1_000, 0);
    private static final PartitionRegistration LED =
            TestLogs.registration(BROKER, 1_000, List.of(BROKER, 2), List.of(BROKER));

    private final RestoreHolds holds = new RestoreHolds(BROKER);
    private final List<CompletableFuture<Void>> attempts = new ArrayList<>();
    private TestLogs logs;
    private Partition partition;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        RemoteRestorer restorer =
                _ -> {
                    attempts.add(new CompletableFuture<>());
                    return attempts.getLast();
                };
        var context =
                new ReplicaContext(
                        BROKER,
                        logs.clock(),
                        StandaloneBroker.NO_PEERS,
                        (_, _) -> {},
                        () -> Long.MAX_VALUE,
                        StandaloneBroker.noDelays(logs.clock()),
                        new BrokerMeters(logs.clock()),
                        new RemoteTier(
                                RemoteStatus.NONE,
                                RemoteLookups.NONE,
                                RemoteReader.NONE,
                                restorer));
        partition =
                new Partition(
                        context,
                        logs.logs.create(
                                new TopicPartition(TOPIC, 0), TOPIC_ID, TestTiering.CONFIG));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private boolean mustWait(PartitionRegistration registration, @Nullable TopicRestore restore) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        if (restore != null) {
            delta.replay(
                    ConfigControl.record(
                            ConfigResource.topic(TOPIC), TopicRestore.CONFIG, restore.toString()));
        }
        return holds.mustWait(partition, registration, delta.apply(Provenance.NONE));
    }

    @Test
    void restoresOnceTheSegmentsAreRecordedAndRetriesUntilItSucceeds() {
        assertThat(mustWait(LED, RECORDING)).isTrue();
        assertThat(attempts).isEmpty();

        assertThat(mustWait(LED, RECORDING.recorded())).isTrue();
        assertThat(mustWait(LED, RECORDING.recorded())).isTrue();
        assertThat(attempts).hasSize(1);

        attempts.getLast().completeExceptionally(new IOException("the store is down"));
        assertThat(mustWait(LED, RECORDING.recorded())).isTrue();
        attempts.getLast().complete(null);
        assertThat(mustWait(LED, RECORDING.recorded())).isFalse();

        // A partition without segments stays empty, and must not be held again.
        partition.apply(LED);
        assertThat(mustWait(LED, RECORDING.recorded())).isFalse();
        assertThat(attempts).hasSize(2);
    }

    @Test
    void keepsHoldingIfTheConfigIsDeletedBeforeTheLogIsRestored() {
        assertThat(mustWait(LED, RECORDING.recorded())).isTrue();

        assertThat(mustWait(LED, null)).isTrue();
    }

    @Test
    void stopsAnEmptyFollowerThatIsElectedUncleanly() {
        PartitionRegistration followed =
                TestLogs.registration(2, 999, List.of(BROKER, 2), List.of(2));
        assertThat(mustWait(followed, RECORDING)).isFalse();
        partition.apply(followed);

        assertThat(mustWait(LED, RECORDING)).isTrue();
        assertThat(partition.leadership().leaderId()).isEqualTo(PartitionRegistration.NO_LEADER);
    }

    @Test
    void holdsNeitherOrdinaryNorRestoredLogs() {
        assertThat(mustWait(LED, null)).isFalse();

        partition.log().tiering().restartFrom(0, 10, LeaderEpochs.EMPTY.assign(0, 0), new byte[0]);

        assertThat(mustWait(LED, RECORDING.recorded())).isFalse();
    }
}
