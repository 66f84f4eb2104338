package dev.odradek.broker.load;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BrokerPollerTest {
    private static final int KAFKA = 2;
    private static final Uuid ORDERS = new Uuid(5, 5);
    private static final List<Uuid> DIRECTORIES =
            List.of(new Uuid(7, 1), new Uuid(7, 2), new Uuid(7, 3));

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    private final CapturedLog log = new CapturedLog(BrokerPoller.class.getName(), Level.WARNING);
    private final BrokerPoller poller =
            new BrokerPoller(
                    KAFKA,
                    clock,
                    Runnable::run,
                    RateLimitedLog.once(LoggerFactory.getLogger(BrokerPoller.class)));
    private final ScriptedBroker kafka = new ScriptedBroker();
    private ReplicaTable ownReplicas = ReplicaTable.EMPTY;
    private int partitions = 2;
    private String listener = "PLAINTEXT";

    /// Holds the even partitions of `orders` in `/a` and the odd ones in `/b`, each with one record
    /// of 100 bytes per second. `/c` is empty.
    private final class ScriptedBroker implements PeerChannel {
        final List<Integer> pageSizes = new ArrayList<>();
        ErrorCode describeError = ErrorCode.NONE;
        ErrorCode offsetsError = ErrorCode.NONE;
        boolean isReachable = true;
        boolean hasCapacity = true;
        long records;

        @Override
        public TaskQueue loop() {
            throw new UnsupportedOperationException();
        }

        @Override
        @SuppressWarnings("unchecked") // The response type matches the API of the request.
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            short version = api.highestVersion();
            Message response =
                    request.build(version) instanceof ListOffsetsRequest offsets
                            ? listOffsets(offsets)
                            : describe();
            onDone.accept(
                    isReachable
                            ? new PeerOutcome.Responded<>((R) response, version)
                            : new PeerOutcome.Failed<>(true, "connection refused"));
        }

        private DescribeLogDirsResponse describe() {
            var response = new DescribeLogDirsResponse().errorCode(describeError.code());
            for (String path : List.of("/a", "/b", "/c")) {
                var directory = new DescribeLogDirsResult().logDir(path);
                if (hasCapacity) {
                    directory
                            .totalBytes(1_000_000 + response.results().size())
                            .usableBytes(400_000);
                }
                directory.topics().add(new DescribeLogDirsTopic().name("orders"));
                directory
                        .topics()
                        .add(
                                new DescribeLogDirsTopic()
                                        .name("deleted")
                                        .partitions(List.of(new DescribeLogDirsPartition())));
                response.results().add(directory);
            }
            for (int index = 0; index < partitions; index++) {
                logsIn(response, index % 2)
                        .add(
                                new DescribeLogDirsPartition()
                                        .partitionIndex(index)
                                        .partitionSize(100 * records));
            }
            logsIn(response, 2)
                    .add(new DescribeLogDirsPartition().partitionSize(1).isFutureKey(true));
            response.results()
                    .add(
                            new DescribeLogDirsResult()
                                    .logDir("/failed")
                                    .errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code()));
            return response;
        }

        private static List<DescribeLogDirsPartition> logsIn(
                DescribeLogDirsResponse response, int directory) {
            return response.results().get(directory).topics().getFirst().partitions();
        }

        private ListOffsetsResponse listOffsets(ListOffsetsRequest request) {
            var topic = new ListOffsetsTopicResponse().name("orders");
            for (ListOffsetsPartition each : request.topics().getFirst().partitions()) {
                topic.partitions()
                        .add(
                                new ListOffsetsPartitionResponse()
                                        .partitionIndex(each.partitionIndex())
                                        .errorCode(offsetsError.code())
                                        .offset(
                                                each.timestamp() == OffsetForTime.LATEST
                                                        ? records
                                                        : 0));
            }
            pageSizes.add(topic.partitions().size());
            return new ListOffsetsResponse().topics(List.of(topic));
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stopCapturing() {
        log.close();
    }

    /// The Kafka broker leads the even partitions, which are in its last directory by ID.
    private ClusterImage image() {
        var records = new ArrayList<Message>();
        var broker = new RegisterBrokerRecord().brokerId(KAFKA).fenced(false).logDirs(DIRECTORIES);
        broker.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .name("PLAINTEXT")
                                .host("kafka")
                                .port(9092));
        records.add(broker);
        records.add(new TopicRecord().name("orders").topicId(ORDERS));
        for (int index = 0; index < partitions; index++) {
            records.add(
                    new PartitionRecord()
                            .topicId(ORDERS)
                            .partitionId(index)
                            .replicas(List.of(KAFKA, 1))
                            .isr(List.of(KAFKA, 1))
                            .directories(
                                    List.of(
                                            DIRECTORIES.get(index % 2 == 0 ? 2 : 0),
                                            DirectoryId.UNASSIGNED))
                            .leader(index % 2 == 0 ? KAFKA : 1));
        }
        var delta = new ImageDelta(ClusterImage.EMPTY);
        records.forEach(
                record -> delta.replay(VersionedRecord.of(record, record.highestVersion())));
        return delta.apply(new Provenance(40, 1, 0));
    }

    private @Nullable LoadSample poll() {
        tasks.runForMs(10_000);
        kafka.records += 10;
        ClusterImage image = image();
        var results = new ArrayList<@Nullable LoadSample>();
        poller.poll(
                image,
                requireNonNull(image.broker(KAFKA)),
                new BrokerClient(() -> image, listener, (_, _) -> kafka, LogPoll.TIMEOUT_MS),
                new ReadEstimate(ownReplicas),
                results::add);
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    private Collection<ReplicaLoad> pollTwice() {
        poll();
        return requireNonNull(poll()).replicas().asMap().values();
    }

    @Test
    void measuresWritesAndAssumesOneReadOnLeader() {
        assertThat(pollTwice())
                .containsExactly(new ReplicaLoad(2_000, 100, 100), new ReplicaLoad(2_000, 100, 0));
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void estimatesReadsFromOwnLeaders() {
        var sameTopic =
                new ReplicaReport(
                        new PartitionId(ORDERS, 1), ReplicaRole.LEADER, new ReplicaLoad(0, 10, 30));
        var otherTopic =
                new ReplicaReport(
                        new PartitionId(new Uuid(6, 6), 0),
                        ReplicaRole.LEADER,
                        new ReplicaLoad(0, 10, 70));
        ownReplicas = ReplicaTable.EMPTY.with(List.of(sameTopic, otherTopic));

        assertThat(pollTwice()).first().isEqualTo(new ReplicaLoad(2_000, 100, 300));
        assertThat(new ReadEstimate(ownReplicas).readBytes(new Uuid(9, 9), 100)).isEqualTo(500);
    }

    @Test
    void identifiesDirectoriesByTheirReplicas() {
        LoadSample sample = requireNonNull(poll());

        assertThat(sample.directories()).containsOnlyKeys(DIRECTORIES);
        assertThat(sample.directories().values())
                .extracting(DirectoryLoad::path)
                .containsExactly("/b", "/c", "/a");
        assertThat(sample.directories())
                .containsValue(new DirectoryLoad("/a", 1_000_000, 600_000, 0));
    }

    @Test
    void reportsReplicasWithoutCapacity() {
        kafka.hasCapacity = false;

        LoadSample sample = requireNonNull(poll());

        assertThat(sample.directories()).isEmpty();
        assertThat(sample.replicas().size()).isEqualTo(2);
    }

    @Test
    void listsOffsetsInPages() {
        partitions = 2_001;

        assertThat(requireNonNull(poll()).replicas().size()).isEqualTo(2_001);
        assertThat(kafka.pageSizes).containsExactly(1_000, 1_000, 1_000, 1_000, 1, 1);
    }

    @Test
    void warnsOnceWithoutClusterPermission() {
        kafka.describeError = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

        for (int i = 0; i < 5; i++) {
            assertThat(poll()).isNull();
        }

        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("Grant the brokers' principal Describe on the cluster");
    }

    @Test
    void goesBySizesAndRetriesRarelyWithoutTopicPermission() {
        kafka.offsetsError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

        assertThat(pollTwice()).extracting(ReplicaLoad::bytesInPerSecond).containsOnly(100L);
        assertThat(kafka.pageSizes).hasSize(2);

        tasks.runForMs(BrokerPoller.DENIED_RETRY_MS);
        poll();
        assertThat(kafka.pageSizes).hasSize(4);
        assertThat(log.lines()).singleElement().asString().contains("Describe on all topics");
    }

    @Test
    void warnsAfterRepeatedFailuresAndRecovers() {
        poll();
        kafka.isReachable = false;
        for (int i = 1; i <= 2 * BrokerPoller.FAILURES_BEFORE_WARNING; i++) {
            assertThat(poll()).isNull();
            assertThat(log.lines()).hasSize(i < BrokerPoller.FAILURES_BEFORE_WARNING ? 0 : 1);
        }

        kafka.isReachable = true;
        assertThat(pollTwice()).extracting(ReplicaLoad::bytesInPerSecond).containsOnly(100L);
    }

    @Test
    void skipsABrokerWithoutTheListenerSilently() {
        listener = "INTERNAL";

        for (int i = 0; i <= BrokerPoller.FAILURES_BEFORE_WARNING; i++) {
            assertThat(poll()).isNull();
        }

        assertThat(log.lines()).isEmpty();
    }
}
