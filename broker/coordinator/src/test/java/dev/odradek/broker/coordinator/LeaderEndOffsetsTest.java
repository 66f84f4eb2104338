package dev.odradek.broker.coordinator;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs as broker 1. The test acts as broker 2, and broker 3 is not registered.
@SuppressWarnings("NullAway.Init") // initialized in open()
class LeaderEndOffsetsTest {
    private static final String LISTENER = "PLAINTEXT";
    private static final int TIMEOUT_MS = 30_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1000));
    private final TestCluster cluster =
            new TestCluster()
                    .broker(1, LISTENER)
                    .broker(2, LISTENER)
                    .topic(TOPIC, TOPIC_ID)
                    .partition(TOPIC_ID, 0, 1, List.of(1))
                    .partition(TOPIC_ID, 1, 2, List.of(2))
                    .partition(TOPIC_ID, 2, 3, List.of(3));
    private final Map<TopicPartition, OffsetQuery> results = new HashMap<>();
    private TestLogs logs;
    private LeaderEndOffsets offsets;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        var partitions = new Partitions();
        partitions.add(logs.led(0));
        var channels = new PeerChannels(peers, clock, 1);
        offsets =
                new LeaderEndOffsets(
                        1,
                        new HostedPartitions(1, cluster.view(), partitions),
                        new BrokerClient(
                                cluster.view()::image,
                                LISTENER,
                                (_, address) -> channels.channel(ChannelNames.END_OFFSETS, address),
                                TIMEOUT_MS));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private void find(int... partitions) {
        offsets.find(
                IntStream.of(partitions)
                        .mapToObj(index -> new TopicPartition(TOPIC, index))
                        .toList(),
                results::putAll);
        tasks.runDue();
    }

    private OffsetQuery result(int partition) {
        return results.getOrDefault(
                new TopicPartition(TOPIC, partition), new OffsetQuery.Failed(ErrorCode.NONE));
    }

    @Test
    void queriesEachLeaderForItsPartitions() {
        find(0, 1, 2, 3);
        assertThat(results).isEmpty();
        peers.last().negotiateVersions(10, Apis.LIST_OFFSETS);
        tasks.runDue();
        var received = peers.last().next();
        ListOffsetsRequest request = received.read(Apis.LIST_OFFSETS);
        assertThat(request.topics().getFirst().partitions())
                .singleElement()
                .matches(partition -> partition.partitionIndex() == 1);
        var topic = new ListOffsetsTopicResponse().name(TOPIC);
        topic.partitions().add(new ListOffsetsPartitionResponse().partitionIndex(1).offset(17));
        var response = new ListOffsetsResponse();
        response.topics().add(topic);
        peers.last().respond(received, response);
        tasks.runDue();

        assertThat(result(0)).isInstanceOf(OffsetQuery.Found.class);
        assertThat(result(1))
                .isInstanceOfSatisfying(
                        OffsetQuery.Found.class, found -> assertThat(found.offset()).isEqualTo(17));
        assertThat(result(2)).isEqualTo(new OffsetQuery.Failed(ErrorCode.LEADER_NOT_AVAILABLE));
        assertThat(result(3)).isEqualTo(new OffsetQuery.Failed(ErrorCode.LEADER_NOT_AVAILABLE));
    }

    @Test
    void failsWhenLeaderDoesNotRespond() {
        find(1);
        tasks.runForMs(TIMEOUT_MS + 1);

        assertThat(result(1)).isEqualTo(new OffsetQuery.Failed(ErrorCode.NETWORK_EXCEPTION));
    }

    @Test
    void sendsNoRequestForEmptyPartitionList() {
        find();

        assertThat(peers.connectAttempts()).isZero();
    }
}
