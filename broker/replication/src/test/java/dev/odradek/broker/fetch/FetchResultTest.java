package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.FOLLOWER;
import static dev.odradek.broker.fetch.FetchHarness.REPLICAS;
import static dev.odradek.broker.fetch.FetchHarness.batchBytes;
import static dev.odradek.broker.fetch.FetchHarness.partitionOf;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which records, errors and hints a fetch returns for a partition.
class FetchResultTest {
    @AutoClose private final FetchHarness node = new FetchHarness();

    /// The first partition leaves room only for the small batch of the last one.
    @ParameterizedTest
    @CsvSource({
        "3, 1000, 1000000, true",
        "4, 1000, 1000000, false",
        // Neither an idle partition nor one that exceeds its own limit has lacked room.
        "4, 0, 1000000, true",
        "4, 1000, 500, true"
    })
    void responseIsFullOnceFourPartitionsHaveLackedRoom(
            int others, int valueSize, int partitionBytesMax, boolean hasLast) {
        node.add(1_000);
        for (int i = 0; i < others; i++) {
            node.add(valueSize == 0 ? new int[0] : new int[] {valueSize});
        }
        node.add(10);
        FetchRequest request = request(IntStream.range(0, others + 2).toArray());
        IntStream.rangeClosed(1, others)
                .forEach(i -> partitionOf(request, i).partitionMaxBytes(partitionBytesMax));

        node.fetch(request.maxBytes(batchBytes(1_000) + 500).minBytes(batchBytes(1_000)));

        assertThat(node.partitionsWithRecords())
                .isEqualTo(hasLast ? List.of(0, others + 1) : List.of(0));
    }

    /// Each partition has one batch. The consumer names a partition again only after receiving it.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void sessionReturnsLaterWhatASearchOfAllPartitionsWouldAdd(long seed) {
        int[] valueSizes = new Random(seed).ints(50, 1, 1_000).toArray();
        IntStream.of(valueSizes).forEach(node::add);
        int bytesMax = 1_500;
        var pending = new ArrayList<>(IntStream.range(0, valueSizes.length).boxed().toList());
        FetchRequest request = request(IntStream.range(0, valueSizes.length).toArray());
        int postponed = 0;

        for (int epoch = 0; !pending.isEmpty(); epoch++) {
            List<Integer> fitting = new ArrayList<>();
            int remainingBytes = bytesMax;
            for (int index : pending) {
                if (batchBytes(valueSizes[index]) <= remainingBytes) {
                    remainingBytes -= batchBytes(valueSizes[index]);
                    fitting.add(index);
                }
            }

            node.fetch(request.sessionEpoch(epoch).maxBytes(bytesMax).maxWaitMs(0));

            List<Integer> received = node.partitionsWithRecords();
            assertThat(received)
                    .isEqualTo(
                            fitting.stream()
                                    .filter(each ->
                                            pending.indexOf(each) - fitting.indexOf(each) < 4)
                                    .toList());
            postponed += fitting.size() - received.size();
            pending.removeAll(received);
            request = request(received.stream().mapToInt(Integer::intValue).toArray());
            request.sessionId(node.responses.getLast().sessionId());
            request.topics().getFirst().partitions().forEach(each -> each.fetchOffset(1));
        }
        assertThat(postponed).isPositive();
    }

    @Test
    void abortedTransactionsAreAnEmptyListOnlyForAnUnknownPartition() {
        node.add();
        FetchRequest request = request(0, 9);
        partitionOf(request, 0).fetchOffset(5);

        node.fetch(request);

        assertThat(node.returned().getFirst().abortedTransactions()).isNull();
        assertThat(node.returned().getLast().abortedTransactions()).isEmpty();
    }

    @Test
    void sessionReportsThatItsTopicWasRecreatedWithAnotherId() {
        Partition partition = node.add();
        node.version = 13;
        int session = node.openSession(request(0));
        node.lookup =
                (_, _, _, byTopicId) ->
                        byTopicId
                                ? new PartitionLookup.NotHosted(ErrorCode.UNKNOWN_TOPIC_ID)
                                : new PartitionLookup.Found(partition);

        node.fetch(request(0, 1).sessionId(session).sessionEpoch(1));

        assertThat(errors())
                .containsExactly(ErrorCode.INCONSISTENT_TOPIC_ID, ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void redirectToBrokerZeroIsReturnedAtOnce() {
        node.add();
        int session = node.openSession(request(0));
        node.selector = (_, _, _) -> 0;

        node.fetch(request(0).rackId("rack").sessionId(session).sessionEpoch(1));

        assertThat(node.returned())
                .extracting(PartitionData::preferredReadReplica)
                .containsExactly(0);
    }

    @Test
    void rejectsAnEarlierProcessOfAFollowerFromVersion15On() {
        node.add(10);
        node.version = 15;

        for (long brokerEpoch : List.of(1L, 0L)) {
            FetchRequest request = request(0);
            request.replicaState().replicaId(FOLLOWER).replicaEpoch(brokerEpoch);
            node.fetch(request);
        }

        assertThat(errors()).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exceededQuotaWithholdsRecordsOnlyOutsideTheIsr(boolean isInSync) {
        Partition partition = node.add(10);
        partition.apply(registration(BROKER, 1, REPLICAS, isInSync ? REPLICAS : List.of(BROKER)));
        node.throttle.setThrottled(TOPIC, Set.of(0));
        node.throttle.count(partition.topicPartition(), 1_000);

        node.fetch(request(0).replicaId(FOLLOWER).maxWaitMs(0));

        assertThat(node.partitionsWithRecords()).hasSize(isInSync ? 1 : 0);
    }

    /// The pace allows less than either batch. The first partition has taken some of the room.
    @ParameterizedTest
    @CsvSource({"0, true", "-1, false"})
    void pacedReplicaGetsABatchBeyondItsPaceButNotBeyondItsLimit(
            int spareBytes, boolean isReturned) {
        node.add(10);
        pace(node.add(100_000));
        FetchRequest request = request(0, 1).replicaId(FOLLOWER);
        partitionOf(request, 1).partitionMaxBytes(batchBytes(100_000) + spareBytes);

        node.fetch(request);

        assertThat(node.partitionsWithRecords()).isEqualTo(isReturned ? List.of(0, 1) : List.of(0));
    }

    @Test
    void stalledDirectoryContributesOnlyRecordsThatAreInMemory() {
        Partition cached = node.add(10);
        node.add(10);
        Partition partlyCached = node.addCold(300_000);
        ((LogSlice) partlyCached.log().read(0, 1, ReadBound.LOG_END, true)).release();
        occupyWorker(cached.log().io().path());
        node.tasks.runForMs(2_000);

        node.fetch(request(0, 1, 2));

        assertThat(node.partitionsWithRecords()).containsExactly(0, 1);
    }

    @Test
    void waitingFetchReturnsToADirectoryThatRespondsAgain() {
        node.addCold(10);
        node.add();
        occupyWorker(Path.of("/elsewhere"));
        node.fetch(request(0, 1));
        node.tasks.runForMs(DiskThresholds.FETCH_WAIT_MS);
        assertThat(node.responses).isEmpty();

        node.runWorkers();

        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsDamagedOffsetsOnlyOnRequest(boolean isRequested) throws IOException {
        Partition partition = node.add(100, 100, 100);
        PartitionLog log = partition.log();
        log.roll();
        log.maintenance().flush();
        node.disk.flipBit(
                SegmentFiles.path(log.directory(), 0, SegmentFiles.Kind.LOG),
                8L * (2 * batchBytes(100) - 10));
        log.repair().suspect(0, "a wrong checksum");
        log.repair().damaged().getFirst().inspect(() -> false);
        FetchRequest request =
                request(0).unknownTaggedFields(isRequested ? DamageTag.request() : List.of());
        partitionOf(request, 0).fetchOffset(1);

        node.fetch(request);
        node.runWorkers();

        assertThat(errors()).containsExactly(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(DamageTag.find(node.returned().getFirst()))
                .isEqualTo(isRequested ? new DamageTag(1, 2) : null);
    }

    @Test
    void coldReadMovesOnToTheWorkersOfTheNextDirectory() {
        node.addCold(10);
        node.addCold(10);
        node.fetch(request(0, 1));

        node.work.remove().run();
        assertThat(node.work).as("before the event loop has run").hasSize(1);
        node.runWorkers();

        assertThat(node.partitionsWithRecords()).containsExactly(0, 1);
    }

    @Test
    void pacedReplicaGetsOnlyPartOfItsBacklog() {
        pace(node.add(40_000, 40_000, 40_000));

        node.fetch(request(0).replicaId(FOLLOWER));

        assertThat(node.returned().getFirst().records())
                .extracting(RecordBytes::sizeBytes)
                .isEqualTo(batchBytes(40_000));
    }

    /// Makes the follower a replica that the balancer is adding.
    private void pace(Partition partition) {
        partition.apply(TestLogs.addingSecondReplica());
        node.throttle
                .pace()
                .onImage(
                        ClusterImage.EMPTY,
                        new BalancerSettings(
                                BalancerMode.HEAL, new TreeSet<>(), _ -> false, 1, 80, 1_000, 0));
    }

    private void occupyWorker(Path directory) {
        node.coldReads.execute(directory, () -> {});
        node.work.remove();
    }

    private List<ErrorCode> errors() {
        return node.returned().stream().map(data -> ErrorCode.of(data.errorCode())).toList();
    }
}
