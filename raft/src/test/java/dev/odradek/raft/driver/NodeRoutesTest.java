package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.voter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumConfig;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the addresses that node 1 tries for the voters 0 and 3, whose stored hosts are `node0` and
/// `node3`. The bootstrap servers are `node3`, `spare` and `unused`.
class NodeRoutesTest {
    private static final Effect.Request FETCH = new Effect.Request.Fetch(5, 0, 0, -1, 10);
    private static final RaftEvent FAILED = new RaftEvent.RequestFailed(0, 1, true);
    private static final VoterSet VOTERS = new VoterSet(List.of(voter(0), voter(1), voter(3)));

    private final List<String> warnings = new ArrayList<>();
    private final VoterHistory history = new VoterHistory(VOTERS);
    private final NodeRoutes routes;
    private long nowMs;

    NodeRoutesTest() {
        var servers = List.of(endpoint("node3"), endpoint("spare"), endpoint("unused"));
        var core =
                new QuorumConfig(
                        voter(1), true, servers, false, 1_000, 2_000, 1_000, 2_000, 20, 10, 10);
        routes =
                new NodeRoutes(
                        new MetadataQuorumConfig("", core, VOTERS, -1, -1),
                        history,
                        QuorumPeers.NONE,
                        warnings::add);
        history.votersAt(0, VOTERS);
    }

    private static QuorumEndpoint endpoint(String host) {
        return new QuorumEndpoint("CONTROLLER", host, 9093);
    }

    private static RaftEvent fetched(ErrorCode error, int leader, String advertisedHost) {
        var hint = new RaftEvent.LeaderHint(leader, 5, List.of(endpoint(advertisedHost)));
        return new RaftEvent.FetchResponded(
                leader, 1, error, hint, 0, null, null, new BufferedRecords(Unpooled.EMPTY_BUFFER));
    }

    private static RaftEvent success(int leader) {
        return fetched(ErrorCode.NONE, leader, "node" + leader);
    }

    /// Starts a fetch, and checks the hosts of the request and its copies.
    private List<NodeRoutes.Attempt> fetch(int to, String... hosts) {
        var attempts = routes.attempts(new Effect.Send(to, voter(to).endpoints(), 1, FETCH), nowMs);
        assertThat(attempts)
                .extracting(attempt -> attempt.endpoints.getFirst().host())
                .containsExactly(hosts);
        return attempts;
    }

    private void findNodeZeroAtSpare() {
        fetch(0, "node0").getFirst().complete(FAILED);
        var search = fetch(0, "node0", "spare", "unused");
        search.get(1).complete(fetched(ErrorCode.NONE, 0, "spare"));
        search.get(2).complete(FAILED);
    }

    @Test
    void keepsTheAddressThatWorksAndWarnsWhileThePreferredOneFails() {
        findNodeZeroAtSpare();
        assertThat(routes.endpoints(0, voter(0).endpoints())).containsExactly(endpoint("spare"));
        nowMs += 1_999;
        fetch(0, "spare");
        assertThat(warnings).isEmpty();

        nowMs++;
        fetch(0, "spare", "node0").getLast().complete(FAILED);

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("responds at spare:9093, but not at node0:9093");
    }

    @Test
    void doesNotWarnAboutAVoterThatIsDown() {
        findNodeZeroAtSpare();
        nowMs += 2_000;

        fetch(0, "spare", "node0").forEach(attempt -> attempt.complete(FAILED));

        assertThat(warnings).isEmpty();
    }

    @Test
    void returnsToThePreferredAddress() {
        findNodeZeroAtSpare();
        nowMs += 2_000;

        fetch(0, "spare", "node0").getLast().complete(success(0));

        fetch(0, "node0");
    }

    @Test
    void triesTheAdvertisedAddressUntilItIsReachedAndAfterAFailure() {
        RaftEvent response = fetched(ErrorCode.NONE, 0, "advertised");
        fetch(0, "node0").getFirst().complete(response);
        fetch(0, "node0", "advertised").getLast().complete(response);
        nowMs += 2_000;

        fetch(0, "node0").getFirst().complete(FAILED);

        fetch(0, "node0", "advertised", "spare", "unused");
    }

    @ParameterizedTest
    @CsvSource({"NONE, true", "INVALID_VOTER_KEY, true", "NOT_LEADER_OR_FOLLOWER, false"})
    void triesTheAddressOfAnotherVoterWhileAThirdReplicaRespondsThere(
            ErrorCode error, boolean isTried) {
        fetch(0, "node0").getFirst().complete(FAILED);
        NodeRoutes.Attempt toThird = fetch(3, "node3").getFirst();

        toThird.complete(fetched(error, 0, "node0"));
        if (isTried) {
            fetch(0, "node0", "node3", "spare", "unused");
        } else {
            fetch(0, "node0", "spare", "unused");
        }

        toThird.complete(success(3));
        nowMs += 2_000;
        fetch(0, "node0", "spare", "unused");
    }

    @Test
    void onlyAStaticQuorumPrefersTheConfiguredAddress() {
        var advertised = List.of(endpoint("advertised"));
        assertThat(routes.endpoints(0, advertised)).isEqualTo(advertised);

        history.clear();

        assertThat(routes.endpoints(0, advertised)).containsExactly(endpoint("node0"));
    }

    @Test
    void staticVoterGetsVoteRequestsOnlyAtItsConfiguredAddress() {
        history.clear();
        findNodeZeroAtSpare();
        var vote = new Effect.Request.Vote(voter(0).key(), 5, OffsetAndEpoch.ZERO, true);

        assertThat(routes.attempts(new Effect.Send(0, voter(0).endpoints(), 1, vote), nowMs))
                .extracting(attempt -> attempt.endpoints)
                .containsExactly(voter(0).endpoints());
    }
}
