package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.messageFrom;
import static dev.odradek.raft.driver.ScriptedQuorum.voter;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.UpdateRaftVoterResponse;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.VoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the conversion of messages from other replicas into events.
class InboundMessagesTest {
    private static final Effect.Request REQUEST = new Effect.Request.Fetch(5, 0, 0, -1, 10);
    private static final RaftEvent FAILED = new RaftEvent.RequestFailed(2, 7, false);
    private static final RaftEvent.LeaderHint LEADER =
            new RaftEvent.LeaderHint(3, 6, voter(3).endpoints());

    private static RaftEvent event(Effect.Request request, QuorumPeers.Outcome outcome) {
        return InboundResponses.event(
                new Effect.Send(2, voter(2).endpoints(), 7, request), outcome);
    }

    private static RaftEvent event(Message response) {
        return event(REQUEST, new QuorumPeers.Outcome.Responded(response));
    }

    @Test
    void unsupportedRequestFailsUnlessItConcernsMembership() {
        var unsupported = new QuorumPeers.Outcome.Unsupported();
        ReplicaKey key = voter(2).key();

        assertThat(
                        List.of(
                                new Effect.Request.UpdateVoter(5),
                                new Effect.Request.AddVoter(),
                                new Effect.Request.RemoveVoter(key)))
                .extracting(request -> event(request, unsupported))
                .containsOnly(
                        new RaftEvent.MembershipResponded(
                                2, 7, ErrorCode.UNSUPPORTED_VERSION, null));
        assertThat(
                        List.of(
                                REQUEST,
                                new Effect.Request.BeginEpoch(key, 5),
                                new Effect.Request.EndEpoch(5, List.of()),
                                new Effect.Request.FetchSnapshot(5, OffsetAndEpoch.ZERO, 0, 10),
                                new Effect.Request.Versions()))
                .extracting(request -> event(request, unsupported))
                .containsOnly(FAILED);
    }

    @Test
    void voteResponseNamesTheLeaderWithItsAddress() {
        var partition = new VoteResponse.PartitionData().leaderId(3).leaderEpoch(6);
        var response =
                new VoteResponse()
                        .topics(
                                List.of(
                                        new VoteResponse.TopicData()
                                                .partitions(List.of(partition))))
                        .nodeEndpoints(
                                List.of(
                                        new VoteResponse.NodeEndpoint()
                                                .nodeId(3)
                                                .host("node3")
                                                .port(9093)));

        assertThat(event(response))
                .isEqualTo(new RaftEvent.VoteResponded(2, 7, ErrorCode.NONE, LEADER, false));
    }

    @Test
    void beginEpochResponseNamesTheLeaderWithItsAddress() {
        var partition = new BeginQuorumEpochResponse.PartitionData().leaderId(3).leaderEpoch(6);
        var response =
                new BeginQuorumEpochResponse()
                        .topics(
                                List.of(
                                        new BeginQuorumEpochResponse.TopicData()
                                                .partitions(List.of(partition))))
                        .nodeEndpoints(
                                List.of(
                                        new BeginQuorumEpochResponse.NodeEndpoint()
                                                .nodeId(3)
                                                .host("node3")
                                                .port(9093)));

        assertThat(event(response))
                .isEqualTo(new RaftEvent.BeginEpochResponded(2, 7, ErrorCode.NONE, LEADER));
        assertThat(event(response.errorCode(ErrorCode.INCONSISTENT_CLUSTER_ID.code())))
                .isEqualTo(FAILED);
    }

    @Test
    void endEpochResponseNamesTheLeaderWithItsAddress() {
        var partition = new EndQuorumEpochResponse.PartitionData().leaderId(3).leaderEpoch(6);
        var response =
                new EndQuorumEpochResponse()
                        .topics(
                                List.of(
                                        new EndQuorumEpochResponse.TopicData()
                                                .partitions(List.of(partition))))
                        .nodeEndpoints(
                                List.of(
                                        new EndQuorumEpochResponse.NodeEndpoint()
                                                .nodeId(3)
                                                .host("node3")
                                                .port(9093)));

        assertThat(event(response))
                .isEqualTo(new RaftEvent.EndEpochResponded(2, 7, ErrorCode.NONE, LEADER));
        assertThat(event(response.errorCode(ErrorCode.INCONSISTENT_CLUSTER_ID.code())))
                .isEqualTo(FAILED);
    }

    @Test
    void snapshotResponseNamesTheLeaderWithItsAddress() {
        var partition =
                new FetchSnapshotResponse.PartitionSnapshot()
                        .currentLeader(
                                new FetchSnapshotResponse.LeaderIdAndEpoch()
                                        .leaderId(3)
                                        .leaderEpoch(6));
        var response =
                new FetchSnapshotResponse()
                        .topics(
                                List.of(
                                        new FetchSnapshotResponse.TopicSnapshot()
                                                .partitions(List.of(partition))))
                        .nodeEndpoints(
                                List.of(
                                        new FetchSnapshotResponse.NodeEndpoint()
                                                .nodeId(3)
                                                .host("node3")
                                                .port(9093)));

        assertThat(((RaftEvent.SnapshotResponded) event(response)).leader()).isEqualTo(LEADER);
    }

    @Test
    void updateResponseNamesTheLeaderWithItsAddress() {
        var leader =
                new UpdateRaftVoterResponse.CurrentLeader()
                        .leaderId(3)
                        .leaderEpoch(6)
                        .host("node3")
                        .port(9093);

        assertThat(event(new UpdateRaftVoterResponse().currentLeader(leader)))
                .isEqualTo(new RaftEvent.MembershipResponded(2, 7, ErrorCode.NONE, LEADER));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "-1, 0, false", "0, -1, false"})
    void fetchResponseOffersASnapshotUnlessItsIdIsNegative(long offset, int epoch, boolean offers) {
        var partition =
                new FetchResponse.PartitionData()
                        .snapshotId(new FetchResponse.SnapshotId().endOffset(offset).epoch(epoch));
        var response =
                new FetchResponse()
                        .responses(
                                List.of(
                                        new FetchResponse.FetchableTopicResponse()
                                                .partitions(List.of(partition))));

        assertThat(((RaftEvent.FetchResponded) event(response)).snapshot())
                .isEqualTo(offers ? OffsetAndEpoch.ZERO : null);
    }

    @Test
    void successorsOfAnOldLeaderHaveNoDirectoryIds() {
        var request =
                (EndQuorumEpochRequest)
                        messageFrom(2, new Effect.Request.EndEpoch(5, List.of(voter(3).key())));
        assertThat(requireNonNull(InboundRequests.endEpoch(1, request)).preferred())
                .containsExactly(voter(3).key());

        request.topics().getFirst().partitions().getFirst().preferredCandidates(List.of());
        assertThat(requireNonNull(InboundRequests.endEpoch(1, request)).preferred())
                .containsExactly(ReplicaKey.of(3));
    }

    @Test
    void fetchWithoutTopicIdMustNameTheMetadataTopic() {
        var request = (FetchRequest) messageFrom(2, REQUEST);

        request.topics().getFirst().topicId(Uuid.ZERO);
        assertThat(InboundRequests.fetch(1, request)).isNotNull();
        request.topics().getFirst().topic("other");
        assertThat(InboundRequests.fetch(1, request)).isNull();
    }

    @Test
    void nodeZeroCanBeTheRecipient() {
        var request =
                (VoteRequest)
                        messageFrom(
                                2,
                                new Effect.Request.Vote(
                                        voter(0).key(), 5, OffsetAndEpoch.ZERO, false));

        assertThat(requireNonNull(InboundRequests.vote(1, request)).recipient())
                .isEqualTo(voter(0).key());
    }
}
