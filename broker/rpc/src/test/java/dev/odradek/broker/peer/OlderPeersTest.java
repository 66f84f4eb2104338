package dev.odradek.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionRequest.BrokerState;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The conversions of requests for older nodes. [OlderPeerFieldsTest] checks that none is missing.
class OlderPeersTest {
    private static final Uuid ID = new Uuid(7, 7);
    private static final PeerAddress ADDRESS = new PeerAddress("127.0.0.1", 9093);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1000));
    private final PeerChannel channel = new PeerChannels(peers, clock, 1).channel("test", ADDRESS);
    private final List<PeerOutcome<?>> outcomes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void heartbeatCarriesOnlyDirectoriesSupportedByVersion(int version) {
        var received = receive(Apis.BROKER_HEARTBEAT, heartbeat(), version);

        assertThat(received)
                .isEqualTo(
                        heartbeat()
                                .offlineLogDirs(version >= 1 ? List.of(ID) : List.of())
                                .cordonedLogDirs(version >= 2 ? List.of(ID) : null));
    }

    /// Kafka omits version ranges that start at 0, and must be restarted before such a feature can
    /// be enabled. Every KRaft controller accepts these ranges.
    @Test
    void registrationKeepsAllFeatures() {
        assertThat(receive(Apis.BROKER_REGISTRATION, registration(), 0).features())
                .isEqualTo(registration().features());
    }

    @Test
    void alterPartitionBeforeKafka35ListsBrokerIds() {
        var received = receive(Apis.ALTER_PARTITION, alterPartition(), 2);

        var partition = received.topics().getFirst().partitions().getFirst();
        assertThat(partition.newIsr()).containsExactly(1, 3);
        assertThat(partition.partitionEpoch()).isEqualTo(9);
    }

    @Test
    void fetchBeforeKafka35HasTopLevelReplicaId() {
        var received = receive(Apis.FETCH, fetch(), 13);

        assertThat(received.replicaId()).isEqualTo(3);
        assertThat(received.clusterId()).isEqualTo("cluster");
        assertThat(received.topics().getFirst().partitions().getFirst().fetchOffset()).isEqualTo(5);
    }

    @Test
    void joiningVoterUsesShorterTimeoutIfLeaderRespondsOnCommit() {
        assertThat(receive(Apis.ADD_RAFT_VOTER, addVoter(), 0).timeoutMs()).isEqualTo(1000);
    }

    @Test
    void requestThatCannotBeEncodedFailsEachTimeAndIsLoggedOnce() {
        try (var log = new CapturedLog(PipelinedChannel.class.getName(), Level.WARNING)) {
            send(Apis.VOTE, preVote(), 1);
            channel.send(Apis.VOTE, _ -> preVote(), 1000, outcomes::add);
            channel.send(Apis.FETCH, _ -> fetch(), 1000, outcomes::add);
            tasks.runDue();

            assertThat(outcomes).hasSize(3).hasOnlyElementsOfType(PeerOutcome.Unsupported.class);
            assertThat(peers.last().pendingRequests()).isZero();
            assertThat(log.lines())
                    .satisfiesExactly(
                            line ->
                                    assertThat(line)
                                            .contains(ADDRESS.toString(), "version 1 cannot")
                                            .containsIgnoringCase("preVote"),
                            line ->
                                    assertThat(line)
                                            .contains("the node does not support " + Apis.FETCH));
        }
    }

    private <Q extends Message> void send(Api<Q, ?> api, Q request, int peerVersion) {
        channel.send(api, _ -> request, 1000, outcomes::add);
        tasks.runDue();
        peers.last().negotiateVersions(peerVersion, api);
        tasks.runDue();
    }

    private <Q extends Message> Q receive(Api<Q, ?> api, Q request, int peerVersion) {
        String before = request.toString();
        send(api, request, peerVersion);
        assertThat(request).as("A retry may go to a newer node").hasToString(before);
        return peers.last().next().read(api);
    }

    private static BrokerHeartbeatRequest heartbeat() {
        return new BrokerHeartbeatRequest()
                .brokerId(3)
                .brokerEpoch(40)
                .wantShutDown(true)
                .offlineLogDirs(List.of(ID))
                .cordonedLogDirs(List.of(ID));
    }

    private static BrokerRegistrationRequest registration() {
        var feature =
                new BrokerRegistrationRequest.Feature()
                        .name("group.version")
                        .maxSupportedVersion((short) 1);
        return new BrokerRegistrationRequest()
                .features(List.of(feature))
                .logDirs(List.of(ID))
                .previousBrokerEpoch(40);
    }

    private static AlterPartitionRequest alterPartition() {
        var partition =
                new AlterPartitionRequest.PartitionData()
                        .partitionEpoch(9)
                        .newIsrWithEpochs(
                                List.of(
                                        new BrokerState().brokerId(1).brokerEpoch(10),
                                        new BrokerState().brokerId(3).brokerEpoch(30)));
        var topic = new AlterPartitionRequest.TopicData().partitions(List.of(partition));
        return new AlterPartitionRequest().topics(List.of(topic));
    }

    private static FetchRequest fetch() {
        var partition =
                new FetchRequest.FetchPartition()
                        .fetchOffset(5)
                        .lastFetchedEpoch(2)
                        .replicaDirectoryId(ID)
                        .highWatermark(4);
        var topic = new FetchRequest.FetchTopic().topicId(ID).partitions(List.of(partition));
        return new FetchRequest()
                .clusterId("cluster")
                .replicaState(new FetchRequest.ReplicaState().replicaId(3))
                .topics(List.of(topic));
    }

    private static VoteRequest preVote() {
        var partition =
                new VoteRequest.PartitionData()
                        .replicaDirectoryId(ID)
                        .voterDirectoryId(ID)
                        .preVote(true);
        var topic = new VoteRequest.TopicData().partitions(List.of(partition));
        return new VoteRequest().voterId(2).topics(List.of(topic));
    }

    private static AddRaftVoterRequest addVoter() {
        return new AddRaftVoterRequest().timeoutMs(2000).ackWhenCommitted(false);
    }
}
