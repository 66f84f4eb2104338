package dev.odradek.broker.coordinator;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerEvents;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.groups.transaction.TransactionMarkers;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs as broker 1. The test acts as broker 2, and broker 3 is not registered.
@SuppressWarnings("NullAway.Init") // initialized in open()
class MarkerSenderTest {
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
                    .partition(TOPIC_ID, 2, 3, List.of(3))
                    .partition(TOPIC_ID, 3, -1, List.of(2));
    private TestLogs logs;
    private Partition led;
    private MarkerSender sender;
    private boolean isBroken;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        led = logs.led(0);
        var partitions = new Partitions();
        partitions.add(led);
        var hosted = new HostedPartitions(1, cluster.view(), partitions);
        var groups =
                TestGroups.open(
                        BrokerConfig.of(QuickStart.properties(path, List.of())), clock, tasks, 1);
        var channels = new PeerChannels(peers, clock, 1);
        var client =
                new BrokerClient(
                        cluster.view()::image,
                        LISTENER,
                        (_, address) -> channels.channel(ChannelNames.TRANSACTION_MARKERS, address),
                        TIMEOUT_MS);
        sender =
                new MarkerSender(
                        1,
                        client,
                        channels,
                        new MarkerAppender(
                                (topicId, topic, partition, byTopicId) -> {
                                    if (isBroken) {
                                        throw new IllegalStateException("a bug");
                                    }
                                    return hosted.find(topicId, topic, partition, byTopicId);
                                },
                                groups,
                                TransactionGate.OPEN,
                                clock));
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition(TOPIC, index);
    }

    private static WriteTxnMarkersResponse response(
            WriteTxnMarkersRequest request, ErrorCode error) {
        return Apis.WRITE_TXN_MARKERS.errorReply(request, (short) 2, error);
    }

    /// Writes markers and returns the map that receives the results.
    private Map<TopicPartition, ErrorCode> write(long producerId, TopicPartition... partitions) {
        var results = new HashMap<TopicPartition, ErrorCode>();
        sender.write(
                new TransactionMarkers(
                        producerId, (short) 5, 7, true, (short) 2, Arrays.asList(partitions)),
                results::putAll);
        tasks.runDue();
        return results;
    }

    private WriteTxnMarkersRequest respond(ErrorCode error) {
        var received = peers.last().next();
        WriteTxnMarkersRequest request = received.read(Apis.WRITE_TXN_MARKERS);
        peers.last().respond(received, response(request, error));
        tasks.runDue();
        return request;
    }

    private void connect() {
        tasks.runDue();
        peers.last().negotiateVersions(2, Apis.WRITE_TXN_MARKERS);
        tasks.runDue();
    }

    @Test
    void writesLocalMarkerWithoutConnection() {
        assertThat(write(9, partition(0))).containsEntry(partition(0), ErrorCode.NONE);

        assertThat(peers.connectAttempts()).isZero();
        assertThat(led.log().logEndOffset()).isEqualTo(1);
    }

    @Test
    void reportsUnexpectedExceptionSoMarkerIsRetried() {
        isBroken = true;
        assertThat(write(9, partition(0)))
                .containsEntry(partition(0), ErrorCode.UNKNOWN_SERVER_ERROR);

        isBroken = false;
        assertThat(write(9, partition(0))).containsEntry(partition(0), ErrorCode.NONE);
    }

    @Test
    void failsLocalMarkerDuringShutdown() {
        peers.loops().getFirst().close();

        assertThat(write(9, partition(0))).containsEntry(partition(0), ErrorCode.NETWORK_EXCEPTION);
    }

    @Test
    void sendsEachLeaderItsOwnMarkers() {
        var results = write(9, partition(0), partition(1));
        assertThat(results).containsOnlyKeys(partition(0));
        connect();

        var request = respond(ErrorCode.NOT_ENOUGH_REPLICAS);

        var marker = request.markers().getFirst();
        assertThat(marker.topics().getFirst().partitionIndexes()).containsExactly(1);
        assertThat(marker.producerId()).isEqualTo(9);
        assertThat(marker.producerEpoch()).isEqualTo((short) 5);
        assertThat(marker.coordinatorEpoch()).isEqualTo(7);
        assertThat(marker.transactionResult()).isTrue();
        assertThat(marker.transactionVersion()).isEqualTo((byte) 2);
        assertThat(results).containsEntry(partition(1), ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void batchesMarkersWhileARequestIsInFlight() {
        var results = new ArrayList<Map<TopicPartition, ErrorCode>>();
        for (int producerId = 0; producerId < 10; producerId++) {
            results.add(write(producerId, partition(1)));
        }
        connect();

        assertThat(respond(ErrorCode.NONE).markers()).hasSize(1);
        assertThat(respond(ErrorCode.NONE).markers()).hasSize(9);

        assertThat(results).allMatch(each -> each.equals(Map.of(partition(1), ErrorCode.NONE)));
    }

    @Test
    void sendsQueuedMarkersAfterAStalledOneTimesOut() {
        var stalled = write(8, partition(1));
        var queued = write(9, partition(1));
        connect();

        tasks.runForMs(TIMEOUT_MS);
        connect();
        respond(ErrorCode.NONE);

        assertThat(stalled).containsEntry(partition(1), ErrorCode.NETWORK_EXCEPTION);
        assertThat(queued).containsEntry(partition(1), ErrorCode.NONE);
    }

    @Test
    void doesNotSendQueuedMarkersToFencedBroker() {
        var results = new ArrayList<Map<TopicPartition, ErrorCode>>();
        for (int producerId = 0; producerId < 6; producerId++) {
            results.add(write(producerId, partition(1)));
        }
        connect();
        cluster.fence(2);

        respond(ErrorCode.NONE);

        assertThat(results.subList(1, 6))
                .allMatch(each -> each.equals(Map.of(partition(1), ErrorCode.NETWORK_EXCEPTION)));
    }

    @Test
    void skipsDeletedPartitionAndFailsLeaderlessOne() {
        assertThat(write(9, partition(2), partition(3), partition(4)))
                .containsOnly(
                        Map.entry(partition(2), ErrorCode.NETWORK_EXCEPTION),
                        Map.entry(partition(3), ErrorCode.LEADER_NOT_AVAILABLE),
                        Map.entry(partition(4), ErrorCode.NONE));
    }

    @Test
    void reportsUnreachableBrokerAsNetworkException() {
        var results = write(9, partition(1));
        tasks.runDue();
        peers.last().disconnect(PeerEvents.DisconnectCause.REFUSED);
        tasks.runDue();

        assertThat(results).containsEntry(partition(1), ErrorCode.NETWORK_EXCEPTION);
    }
}
