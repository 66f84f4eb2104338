package dev.odradek.broker.tier.topic;

import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.COPY_STARTED;
import static dev.odradek.log.remote.SegmentState.DELETE_FINISHED;
import static dev.odradek.log.remote.SegmentState.DELETE_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.topic.FakeMetadataTopic.Fault;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.sim.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.Test;

/// One broker writes while requests are lost or late and leaders change. Another broker is assigned
/// partitions, loses them and restarts.
class CatalogFaultsTest extends CatalogFixture {
    @Test
    void readersAgreeAndKafkaSeesEachTransitionOnce() {
        Seeds.forEach(20, seed -> new CatalogFaultsTest().run(seed));
    }

    private void run(long seed) {
        var random = new Random(seed);
        topic.create();
        topic.faults =
                _ ->
                        random.nextInt(4) == 0
                                ? Fault.values()[random.nextInt(Fault.values().length)]
                                : Fault.NONE;
        RemotePartitionId[] partitions =
                IntStream.range(0, 6)
                        .mapToObj(i -> topic.createTopic("t" + i))
                        .toArray(RemotePartitionId[]::new);
        TopicCatalog writer = start(1, partitions);
        TopicCatalog reader = start(2);
        var live = new ArrayList<RemoteSegment>();
        var writes = new ArrayList<CompletableFuture<Void>>();
        for (int step = 0; step < 300; step++) {
            RemotePartitionId partition = partitions[random.nextInt(partitions.length)];
            switch (random.nextInt(12)) {
                case 0 -> topic.elect(random.nextInt(3));
                case 1 -> reader.assign(Set.of(), Set.of(partition));
                case 2 -> reader.release(Set.of(partition));
                case 3 -> {
                    reader.close();
                    reader = start(2, partition);
                }
                case 4, 5, 6 -> {
                    live.add(segment(partition));
                    writes.add(writer.record(live.getLast()));
                }
                default -> {
                    if (!live.isEmpty()) {
                        writes.add(writer.record(advance(live, random.nextInt(live.size()))));
                    }
                }
            }
            tasks.runForMs(random.nextInt(20) == 0 ? 70_000 : random.nextInt(200));
        }
        topic.faults = _ -> Fault.NONE;
        writes.forEach(this::await);
        reader.assign(Set.of(partitions), Set.of());
        tasks.runForMs(30_000);

        for (RemotePartitionId partition : partitions) {
            List<RemoteSegment> expected =
                    live.stream().filter(each -> each.partition().equals(partition)).toList();
            assertThat(segments(writer, partition)).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(segments(reader, partition)).containsExactlyInAnyOrderElementsOf(expected);
            checkTransitions(topic.values(partition));
        }
    }

    private static RemoteSegment advance(List<RemoteSegment> live, int index) {
        RemoteSegment before = live.remove(index);
        RemoteSegment after =
                in(
                        switch (before.state()) {
                            case COPY_STARTED -> COPY_FINISHED;
                            case COPY_FINISHED -> DELETE_STARTED;
                            case DELETE_STARTED, DELETE_FINISHED -> DELETE_FINISHED;
                        },
                        before);
        if (after.state() != DELETE_FINISHED) {
            live.add(after);
        }
        return after;
    }

    private static void checkTransitions(List<byte[]> values) {
        var serde = new RemoteLogMetadataSerde();
        var states = new HashMap<RemoteLogSegmentId, RemoteLogSegmentState>();
        for (byte[] value : values) {
            switch (serde.deserialize(value)) {
                case RemoteLogSegmentMetadata added ->
                        assertThat(states.put(added.remoteLogSegmentId(), added.state())).isNull();
                case RemoteLogSegmentMetadataUpdate update -> {
                    RemoteLogSegmentState before =
                            states.put(update.remoteLogSegmentId(), update.state());
                    assertThat(before).isNotNull().isNotEqualTo(update.state());
                    assertThat(RemoteLogSegmentState.isValidTransition(before, update.state()))
                            .isTrue();
                }
                case Object other -> throw new AssertionError(other);
            }
        }
    }
}
