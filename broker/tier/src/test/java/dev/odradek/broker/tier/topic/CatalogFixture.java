package dev.odradek.broker.tier.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Catalogs of several brokers on a [FakeMetadataTopic], in virtual time.
abstract class CatalogFixture {
    static final Path DIRECTORY = Path.of("/data");

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final FakeMetadataTopic topic = new FakeMetadataTopic(tasks.queue("brokers", 1));
    final SimDisk disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
    final List<RemotePartitionId> changes = new ArrayList<>();
    int configuredPartitions = FakeMetadataTopic.PARTITIONS;
    private long nextSegment;

    static BrokerConfig config(Map<String, String> overrides) {
        var properties = new TreeMap<>(QuickStart.properties(DIRECTORY, List.of()));
        properties.putAll(overrides);
        return BrokerConfig.ofTool(properties);
    }

    /// Starts the catalog of a broker. All catalogs with the same ID share a snapshot file.
    TopicCatalog start(int brokerId, RemotePartitionId... assigned) {
        Path directory = DIRECTORY.resolve(Integer.toString(brokerId));
        try {
            disk.mount().createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var catalog =
                new TopicCatalog(
                        brokerId,
                        CatalogSettings.of(
                                config(
                                        Map.of(
                                                "rlmm.config.remote.log.metadata.topic.num.partitions",
                                                Integer.toString(configuredPartitions)))),
                        tasks,
                        clock,
                        new SnapshotFile(disk.mount(), directory),
                        topic::brokers);
        topic.subscribe(catalog::onImage);
        catalog.assign(Set.of(assigned), Set.of());
        catalog.start(changes::add);
        return catalog;
    }

    /// Returns a new segment of ten offsets whose copy has started.
    RemoteSegment segment(RemotePartitionId partition) {
        long startOffset = 10 * nextSegment;
        return new RemoteSegment(
                partition,
                new Uuid(9, ++nextSegment),
                startOffset,
                startOffset + 9,
                1_000,
                500,
                List.of(new EpochEntry(0, startOffset)),
                true,
                null,
                SegmentState.COPY_STARTED,
                1,
                2_000);
    }

    static RemoteSegment in(SegmentState state, RemoteSegment segment) {
        return segment.withState(state, 2, 3_000);
    }

    /// Appends the records of a complete copy as another broker would, and returns the segment.
    RemoteSegment copied(RemotePartitionId partition) {
        RemoteSegment started = segment(partition);
        RemoteSegment finished = in(SegmentState.COPY_FINISHED, started);
        topic.append(started, finished);
        return finished;
    }

    /// Creates a topic whose records are in the same partition of the metadata topic as `other`'s.
    RemotePartitionId neighborOf(RemotePartitionId other) {
        while (true) {
            RemotePartitionId partition = topic.createTopic("neighbor-" + ++nextSegment);
            if (CatalogRecords.partitionOf(partition, FakeMetadataTopic.PARTITIONS)
                    == CatalogRecords.partitionOf(other, FakeMetadataTopic.PARTITIONS)) {
                return partition;
            }
        }
    }

    void await(BooleanSupplier condition) {
        assertThat(tasks.runUntil(condition, 600_000)).isTrue();
    }

    <T> T await(CompletableFuture<T> future) {
        await(future::isDone);
        return future.join();
    }

    StoreException awaitFailure(CompletableFuture<?> future) {
        await(future::isDone);
        return (StoreException) future.exceptionNow();
    }

    Collection<RemoteSegment> awaitLoaded(TopicCatalog catalog, RemotePartitionId partition) {
        await(() -> catalog.segments(partition) != null);
        return segments(catalog, partition);
    }

    static Collection<RemoteSegment> segments(TopicCatalog catalog, RemotePartitionId partition) {
        return Objects.requireNonNull(catalog.segments(partition)).all();
    }
}
