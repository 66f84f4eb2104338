package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerEvents;
import dev.odradek.broker.coordinator.CoordinatorDirectory.Endpoint;
import dev.odradek.broker.coordinator.CoordinatorDirectory.LookupResult;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Covers a local share coordinator and a remote one, which the test simulates.
class ShareStateSenderTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final Endpoint LOCAL = new Endpoint(1, "host1", 9092);
    private static final Endpoint REMOTE = new Endpoint(2, "host2", 9092);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1000));
    private final List<CoordinatorType> created = new ArrayList<>();
    private LookupResult coordinator = new LookupResult.Found(REMOTE);
    private final ShareCoordinator local = TestShares.open(clock, tasks, TOPIC_ID);
    private final ShareStateSender sender =
            new ShareStateSender(
                    new ShareStateRoutes(
                            1,
                            "PLAINTEXT",
                            new CoordinatorDirectory() {
                                @Override
                                public LookupResult locate(
                                        CoordinatorType type, int partition, String listener) {
                                    return coordinator;
                                }

                                @Override
                                public void createTopic(CoordinatorType type) {
                                    created.add(type);
                                }
                            },
                            local,
                            new PeerChannels(peers, clock, 1),
                            clock,
                            tasks.queue("timers", 1000),
                            10_000));

    private List<ReadShareGroupStateResponse> read(String groupId, int... partitions) {
        var responses = new ArrayList<ReadShareGroupStateResponse>();
        var parts = new ArrayList<Part<ReadShareGroupStateRequest.PartitionData>>();
        for (int partition : partitions) {
            parts.add(
                    new Part<>(
                            TOPIC_ID,
                            new ReadShareGroupStateRequest.PartitionData().partition(partition)));
        }
        sender.read(ShareStateApis.READ.request(groupId, parts), responses::add);
        return responses;
    }

    private List<ErrorCode> write(int partition, long startOffset, long offset) {
        var errors = new ArrayList<ErrorCode>();
        var batch =
                new WriteShareGroupStateRequest.StateBatch()
                        .firstOffset(offset)
                        .lastOffset(offset)
                        .deliveryState((byte) 2)
                        .deliveryCount((short) 1);
        var data =
                new WriteShareGroupStateRequest.PartitionData()
                        .partition(partition)
                        .startOffset(startOffset)
                        .stateBatches(List.of(batch));
        sender.write(
                ShareStateApis.WRITE.request("g", List.of(new Part<>(TOPIC_ID, data))),
                response -> errors.add(ShareStateApis.WRITE.error(firstResult(response))));
        return errors;
    }

    private static WriteShareGroupStateResponse.PartitionResult firstResult(
            WriteShareGroupStateResponse response) {
        return ShareStateApis.WRITE.results(response).getFirst().content();
    }

    private static List<Integer> partitions(ReadShareGroupStateRequest request) {
        return ShareStateApis.READ.parts(request).stream()
                .map(part -> part.content().partition())
                .toList();
    }

    private static ReadShareGroupStateResponse state(long startOffset, int... partitions) {
        var responses = new ArrayList<Part<ReadShareGroupStateResponse.PartitionResult>>();
        for (int partition : partitions) {
            responses.add(
                    new Part<>(
                            TOPIC_ID,
                            new ReadShareGroupStateResponse.PartitionResult()
                                    .partition(partition)
                                    .startOffset(startOffset + partition)));
        }
        return ShareStateApis.READ.response(responses);
    }

    private static WriteShareGroupStateResponse written(ErrorCode error, int partition) {
        return ShareStateApis.WRITE.response(
                List.of(
                        new Part<>(
                                TOPIC_ID,
                                new WriteShareGroupStateResponse.PartitionResult()
                                        .partition(partition)
                                        .errorCode(error.code()))));
    }

    private FakePeers.Received next() {
        tasks.runDue();
        return peers.last().next();
    }

    @Test
    void batchesPartitionsOfOneCoordinatorAndKeepsTheirOrder() {
        var responses = read("g", 1, 0);
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.READ_SHARE_GROUP_STATE);
        FakePeers.Received request = next();

        assertThat(partitions(request.read(Apis.READ_SHARE_GROUP_STATE))).containsExactly(1, 0);
        peers.last().respond(request, state(100, 0, 1));
        tasks.runDue();

        assertThat(responses).containsExactly(state(100, 1, 0));
    }

    @Test
    void groupsTakeTurnsWithOneRequestInFlight() {
        read("a", 0);
        read("a", 1);
        read("b", 0);
        read("a", 2);
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.READ_SHARE_GROUP_STATE);

        for (String expected : List.of("a[0]", "a[1, 2]", "b[0]")) {
            FakePeers.Received received = next();
            ReadShareGroupStateRequest request = received.read(Apis.READ_SHARE_GROUP_STATE);
            assertThat(request.groupId() + partitions(request)).isEqualTo(expected);
            assertThat(peers.last().pendingRequests()).isZero();
            peers.last().respond(received, state(0, 0, 1, 2));
        }
    }

    @Test
    void createsStateTopicAndRetriesCoordinatorLookup() {
        coordinator = new LookupResult.NoTopic();
        var responses = read("g", 0);
        assertThat(created).containsExactly(CoordinatorType.SHARE);
        coordinator = new LookupResult.NoLeader();
        tasks.runForMs(100);
        coordinator = new LookupResult.Found(REMOTE);
        tasks.runForMs(100);
        peers.last().negotiateVersions(1, Apis.READ_SHARE_GROUP_STATE);
        peers.last().respond(next(), state(5, 0));
        tasks.runDue();

        assertThat(responses).containsExactly(state(5, 0));
    }

    @Test
    void retriesAfterNotCoordinator() {
        var errors = write(0, 0, 7);
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.WRITE_SHARE_GROUP_STATE);
        peers.last().respond(next(), written(ErrorCode.NOT_COORDINATOR, 0));
        tasks.runDue();
        assertThat(errors).isEmpty();

        tasks.runForMs(100);
        peers.last().respond(next(), written(ErrorCode.NONE, 0));
        tasks.runDue();
        assertThat(errors).containsExactly(ErrorCode.NONE);
    }

    @Test
    void retriesAfterLostConnection() {
        var errors = write(0, 0, 7);
        tasks.runDue();
        peers.last().disconnect(PeerEvents.DisconnectCause.REFUSED);
        tasks.runForMs(2_000);
        assertThat(errors).isEmpty();
        peers.last().negotiateVersions(1, Apis.WRITE_SHARE_GROUP_STATE);
        peers.last().respond(next(), written(ErrorCode.FENCED_LEADER_EPOCH, 0));
        tasks.runDue();

        assertThat(errors).containsExactly(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void queuedGroupsShareOneTimeoutOfSilentCoordinator() {
        var responses = IntStream.range(0, 20).mapToObj(group -> read("g" + group, 0)).toList();
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.READ_SHARE_GROUP_STATE);

        tasks.runForMs(12_000);

        assertThat(responses).allMatch(each -> each.size() == 1);
    }

    @Test
    void failsEventuallyWithoutCoordinator() {
        coordinator = new LookupResult.NoLeader();
        var first = write(0, 0, 7);
        var second = write(0, 0, 8);
        tasks.runForMs(9_000);
        assertThat(first).isEmpty();
        tasks.runForMs(15_000);

        assertThat(first).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(second).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    /// Separate writes could be reordered by a retry.
    @Test
    void mergesQueuedWritesToOnePartition() {
        var first = write(0, 0, 7);
        var second = write(0, 3, 8);
        var third = write(0, -1, 9);
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.WRITE_SHARE_GROUP_STATE);
        FakePeers.Received request = next();
        assertThat(peers.last().pendingRequests()).isZero();
        peers.last().respond(request, written(ErrorCode.NONE, 0));
        request = next();
        var data =
                ShareStateApis.WRITE
                        .parts(request.read(Apis.WRITE_SHARE_GROUP_STATE))
                        .getFirst()
                        .content();
        assertThat(first).containsExactly(ErrorCode.NONE);
        assertThat(data.startOffset()).isEqualTo(3);
        assertThat(data.stateBatches())
                .extracting(WriteShareGroupStateRequest.StateBatch::firstOffset)
                .containsExactly(8L, 9L);
        peers.last().respond(request, written(ErrorCode.NONE, 0));
        tasks.runDue();

        assertThat(second).containsExactly(ErrorCode.NONE);
        assertThat(third).containsExactly(ErrorCode.NONE);
    }

    @Test
    void callsLocalCoordinatorWithoutConnection() {
        coordinator = new LookupResult.Found(LOCAL);
        TestShares.leadAll(local);
        tasks.runDue();
        var responses = new ArrayList<InitializeShareGroupStateResponse>();
        var data = new InitializeShareGroupStateRequest.PartitionData().startOffset(40);
        sender.initialize(
                ShareStateApis.INITIALIZE.request(
                        "g", List.of(new Part<>(TOPIC_ID, data.partition(0)))),
                responses::add);
        tasks.runDue();
        assertThat(write(0, 41, 42)).isEmpty();
        tasks.runDue();
        var read = read("g", 0);
        tasks.runDue();

        assertThat(responses).hasSize(1);
        assertThat(peers.connectAttempts()).isZero();
        var state = ShareStateApis.READ.results(read.getFirst()).getFirst().content();
        assertThat(state.startOffset()).isEqualTo(41);
        assertThat(state.stateBatches())
                .extracting(ReadShareGroupStateResponse.StateBatch::firstOffset)
                .containsExactly(42L);
    }
}
