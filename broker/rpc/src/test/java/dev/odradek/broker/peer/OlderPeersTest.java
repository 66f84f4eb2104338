package dev.odradek.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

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
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests between nodes, at each version that a KRaft release of Kafka since 3.3 negotiates.
class OlderPeersTest {
    private static final Uuid ID = new Uuid(7, 7);
    private static final PeerAddress ADDRESS = new PeerAddress("127.0.0.1", 9093);

    /// A request with every field that this node sets and that `oldest` lacks.
    ///
    /// @param oldest the highest version supported by the oldest release that has the API
    /// @param reviewed the latest version whose new fields were reviewed for older peers
    private record Sample<Q extends Message>(
            Api<Q, ?> api, int oldest, int reviewed, Supplier<Q> request) {
        @Override
        public String toString() {
            return api.toString();
        }
    }

    private static final List<Sample<?>> SAMPLES =
            List.of(
                    new Sample<>(Apis.BROKER_HEARTBEAT, 0, 2, OlderPeersTest::heartbeat),
                    new Sample<>(Apis.BROKER_REGISTRATION, 0, 4, OlderPeersTest::registration),
                    new Sample<>(Apis.ALTER_PARTITION, 2, 3, OlderPeersTest::alterPartition),
                    new Sample<>(Apis.FETCH, 13, 18, OlderPeersTest::fetch),
                    new Sample<>(Apis.FETCH_SNAPSHOT, 0, 1, OlderPeersTest::fetchSnapshot),
                    new Sample<>(Apis.VOTE, 0, 2, () -> vote(false)),
                    new Sample<>(Apis.BEGIN_QUORUM_EPOCH, 0, 1, OlderPeersTest::beginEpoch),
                    new Sample<>(Apis.END_QUORUM_EPOCH, 0, 1, OlderPeersTest::endEpoch),
                    new Sample<>(Apis.ADD_RAFT_VOTER, 0, 1, OlderPeersTest::addVoter),
                    new Sample<>(Apis.LIST_OFFSETS, 7, 11, OlderPeersTest::listOffsets),
                    new Sample<>(Apis.WRITE_TXN_MARKERS, 1, 2, OlderPeersTest::markers),
                    new Sample<>(Apis.WRITE_SHARE_GROUP_STATE, 0, 1, OlderPeersTest::shareState));

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1000));
    private final PeerChannel channel = new PeerChannels(peers, clock, 1).channel("test", ADDRESS);
    private final List<PeerOutcome<?>> outcomes = new ArrayList<>();

    static Stream<Arguments> samplesAtEachVersion() {
        return SAMPLES.stream()
                .flatMap(sample ->
                        IntStream.rangeClosed(sample.oldest(), sample.reviewed())
                                .mapToObj(version -> arguments(sample, version)));
    }

    @ParameterizedTest
    @MethodSource("samplesAtEachVersion")
    <Q extends Message> void sendsRequestWithoutModifyingIt(Sample<Q> sample, int version) {
        Q request = sample.request().get();

        send(sample.api(), request, version);

        assertThat(outcomes).isEmpty();
        assertThat(peers.last().next().header().requestApiVersion()).isEqualTo((short) version);
        assertThat(request).isEqualTo(sample.request().get());
    }

    /// Fails when a new Kafka release adds a version: review its fields, and add them to a sample.
    @Test
    void latestVersionOfEachRequestWasReviewed() {
        for (Sample<?> sample : SAMPLES) {
            assertThat((int) sample.api().highestStableVersion())
                    .as("%s", sample)
                    .isEqualTo(sample.reviewed());
        }
        assertThat(
                        List.of(
                                Apis.ALLOCATE_PRODUCER_IDS,
                                Apis.ASSIGN_REPLICAS_TO_DIRS,
                                Apis.CONTROLLER_REGISTRATION,
                                Apis.ENVELOPE,
                                Apis.UPDATE_RAFT_VOTER,
                                Apis.REMOVE_RAFT_VOTER,
                                Apis.INITIALIZE_SHARE_GROUP_STATE,
                                Apis.READ_SHARE_GROUP_STATE,
                                Apis.DELETE_SHARE_GROUP_STATE))
                .allSatisfy(api -> assertThat(api.highestStableVersion()).isZero());
        // These gained no request field since the first version that nodes send to each other.
        assertThat(Apis.CREATE_TOPICS.highestStableVersion()).isEqualTo((short) 7);
        assertThat(Apis.ADD_PARTITIONS_TO_TXN.highestStableVersion()).isEqualTo((short) 5);
        assertThat(Apis.READ_SHARE_GROUP_STATE_SUMMARY.highestStableVersion()).isEqualTo((short) 1);
    }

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
            send(Apis.VOTE, vote(true), 1);
            channel.send(Apis.VOTE, _ -> vote(true), 1000, outcomes::add);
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
        send(api, request, peerVersion);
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

    private static FetchSnapshotRequest fetchSnapshot() {
        var partition = new FetchSnapshotRequest.PartitionSnapshot().replicaDirectoryId(ID);
        var topic = new FetchSnapshotRequest.TopicSnapshot().partitions(List.of(partition));
        return new FetchSnapshotRequest().topics(List.of(topic));
    }

    private static VoteRequest vote(boolean preVote) {
        var partition =
                new VoteRequest.PartitionData()
                        .replicaDirectoryId(ID)
                        .voterDirectoryId(ID)
                        .preVote(preVote);
        var topic = new VoteRequest.TopicData().partitions(List.of(partition));
        return new VoteRequest().voterId(2).topics(List.of(topic));
    }

    private static BeginQuorumEpochRequest beginEpoch() {
        var partition = new BeginQuorumEpochRequest.PartitionData().voterDirectoryId(ID);
        var topic = new BeginQuorumEpochRequest.TopicData().partitions(List.of(partition));
        return new BeginQuorumEpochRequest()
                .voterId(2)
                .leaderEndpoints(List.of(new BeginQuorumEpochRequest.LeaderEndpoint()))
                .topics(List.of(topic));
    }

    private static EndQuorumEpochRequest endEpoch() {
        var partition =
                new EndQuorumEpochRequest.PartitionData()
                        .preferredSuccessors(List.of(2))
                        .preferredCandidates(List.of(new EndQuorumEpochRequest.ReplicaInfo()));
        var topic = new EndQuorumEpochRequest.TopicData().partitions(List.of(partition));
        return new EndQuorumEpochRequest()
                .leaderEndpoints(List.of(new EndQuorumEpochRequest.LeaderEndpoint()))
                .topics(List.of(topic));
    }

    private static AddRaftVoterRequest addVoter() {
        return new AddRaftVoterRequest().timeoutMs(2000).ackWhenCommitted(false);
    }

    private static ListOffsetsRequest listOffsets() {
        var partition = new ListOffsetsRequest.ListOffsetsPartition().currentLeaderEpoch(2);
        var topic = new ListOffsetsRequest.ListOffsetsTopic().partitions(List.of(partition));
        return new ListOffsetsRequest().replicaId(3).timeoutMs(1000).topics(List.of(topic));
    }

    private static WriteTxnMarkersRequest markers() {
        var marker = new WriteTxnMarkersRequest.WritableTxnMarker().transactionVersion((byte) 2);
        return new WriteTxnMarkersRequest().markers(List.of(marker));
    }

    private static WriteShareGroupStateRequest shareState() {
        var partition = new WriteShareGroupStateRequest.PartitionData().deliveryCompleteCount(1);
        var topic = new WriteShareGroupStateRequest.WriteStateData().partitions(List.of(partition));
        return new WriteShareGroupStateRequest().topics(List.of(topic));
    }
}
