package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.QuorumPeers.Outcome;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.VoteResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QuorumChannelsTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final QuorumChannels quorum =
            new QuorumChannels(new PeerChannels(peers, clock, 1), "CONTROLLER", 2000);
    private final List<Outcome> outcomes = new ArrayList<>();

    @Test
    void prefersOwnControllerListenerName() {
        var other = new QuorumEndpoint("OTHER", "a", 1);
        quorum.send(
                2,
                List.of(other, new QuorumEndpoint("CONTROLLER", "b", 2)),
                new VoteRequest(),
                outcomes::add);
        tasks.runDue();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("b", 2));

        quorum.send(3, List.of(other), new VoteRequest(), outcomes::add);
        tasks.runDue();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("a", 1));
    }

    @Test
    void reportsOutcomeOfEachRequest() {
        var endpoints = List.of(new QuorumEndpoint("CONTROLLER", "b", 2));
        quorum.send(2, endpoints, new VoteRequest(), outcomes::add);
        quorum.send(2, endpoints, new FetchRequest(), outcomes::add);
        tasks.runDue();
        var link = peers.last();
        link.negotiateVersions(1, Apis.VOTE);
        tasks.runDue();
        var response = new VoteResponse().errorCode((short) 3);
        link.respond(link.next(), response);
        tasks.runDue();
        link.disconnect(DisconnectCause.RESET);
        tasks.runDue();
        quorum.send(2, endpoints, new VoteRequest(), outcomes::add);
        tasks.runDue();
        peers.last().disconnect(DisconnectCause.REFUSED);
        tasks.runDue();

        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        new Outcome.Responded(response),
                        new Outcome.Unsupported(),
                        new Outcome.Failed(true));
    }

    @Test
    void copiesRecordsOutOfResponseFrame() {
        quorum.send(
                2,
                List.of(new QuorumEndpoint("CONTROLLER", "b", 2)),
                new FetchRequest(),
                outcomes::add);
        tasks.runDue();
        var link = peers.last();
        link.negotiateVersions(17, Apis.FETCH);
        tasks.runDue();
        var frame = Unpooled.buffer();
        var fetchResponse =
                new FetchResponse()
                        .responses(
                                List.of(
                                        new FetchResponse.FetchableTopicResponse()
                                                .partitions(
                                                        List.of(
                                                                new FetchResponse.PartitionData()
                                                                        .records(
                                                                                new BufferedRecords(
                                                                                        Unpooled
                                                                                                .copyLong(
                                                                                                        42)))))));
        link.respond(link.next(), fetchResponse, frame);
        tasks.runDue();
        frame.setZero(0, frame.capacity());

        var records =
                ((FetchResponse) ((Outcome.Responded) outcomes.getFirst()).response())
                        .responses()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .records();
        assertThat(
                        ByteBufUtil.hexDump(
                                ((BufferedRecords) Objects.requireNonNull(records)).buffer()))
                .isEqualTo("000000000000002a");
    }

    @Test
    void onlyPreVotesAndVoterUpdatesAreOptional() {
        assertThat(QuorumChannels.isOptional(vote(true))).isTrue();
        assertThat(QuorumChannels.isOptional(new UpdateRaftVoterRequest())).isTrue();
        assertThat(QuorumChannels.isOptional(vote(false))).isFalse();
        assertThat(QuorumChannels.isOptional(new AddRaftVoterRequest())).isFalse();
    }

    private static VoteRequest vote(boolean isPreVote) {
        var partition = new VoteRequest.PartitionData().preVote(isPreVote);
        return new VoteRequest()
                .topics(List.of(new VoteRequest.TopicData().partitions(List.of(partition))));
    }
}
