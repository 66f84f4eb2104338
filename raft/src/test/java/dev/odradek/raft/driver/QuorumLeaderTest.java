package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.messageFrom;
import static dev.odradek.raft.driver.ScriptedQuorum.voters;
import static dev.odradek.raft.driver.TestQuorum.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.core.Effect;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the leader of three voters.
class QuorumLeaderTest {
    private final ScriptedQuorum node = new ScriptedQuorum();

    @BeforeEach
    void lead() throws IOException {
        node.start(voters(3)).lead();
    }

    @Test
    void sendsNewRecordsBeforeItFlushesThem() {
        List<FetchResponse> responses = node.fetchFromEnd();
        assertThat(responses).isEmpty();
        var responsesAtFlush = new ArrayList<Integer>();
        node.disk.onCall((call, _) -> {
            if (call == DiskCall.FORCE) {
                responsesAtFlush.add(responses.size());
            }
        });

        node.append("a");

        assertThat(responsesAtFlush).containsOnly(1);
    }

    @Test
    void deliversItsOwnRecordsWithoutReadingThem() {
        node.append("a");
        node.disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);

        node.fetchFromEnd();

        assertThat(node.recorder.records).containsExactly(config("name", "a"));
    }

    @Test
    void stopsAcceptingRecordsWhenItFollowsAnotherLeader() {
        node.follow(2);

        assertThatThrownBy(() -> node.quorum.append(1, List.of(config("name", "a"))))
                .isInstanceOf(NotLeaderException.class);
    }

    @Test
    void describesWhenEachVoterLastFetched() {
        long fetchedMs = node.clock.wallMs();
        node.tasks.runForMs(100);
        var topic =
                new DescribeQuorumRequest.TopicData()
                        .topicName(InternalTopics.CLUSTER_METADATA)
                        .partitions(List.of(new DescribeQuorumRequest.PartitionData()));

        var response =
                node.send(
                                node.quorum.requests()::describeQuorum,
                                new DescribeQuorumRequest().topics(List.of(topic)))
                        .getFirst();

        assertThat(response.topics().getFirst().partitions().getFirst().currentVoters())
                .extracting(DescribeQuorumResponse.ReplicaState::lastFetchTimestamp)
                .containsExactly(fetchedMs + 100, fetchedMs, -1L);
    }

    @Test
    void namesItsAddressInTheResponseToAnUpdate() {
        var request = (UpdateRaftVoterRequest) messageFrom(2, new Effect.Request.UpdateVoter(1));

        var response = node.send(node.quorum.requests()::updateRaftVoter, request).getFirst();

        assertThat(response.currentLeader().host()).isEqualTo("node1");
    }

    @Test
    void timeThatAFetchWaitsCountsAsSilenceOnlyUpToItsLimit() {
        NodeContacts contacts = node.quorum.contacts();
        contacts.watch(Set.of(2));
        node.tasks.runForMs(700);

        List<FetchResponse> responses = node.fetchFromEnd();
        assertThat(contacts.takeLongestSilenceMs()).isEqualTo(700);
        node.tasks.runForMs(499);
        assertThat(contacts.silenceMs(2)).isZero();
        node.tasks.runForMs(1);

        assertThat(responses).hasSize(1);
        assertThat(contacts.silenceMs(2)).isEqualTo(500);
    }
}
