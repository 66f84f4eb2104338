package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaderlessWarningTest {
    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final List<String> lines = new ArrayList<>();
    private VoterSet voters = new VoterSet(List.of());
    private final LeaderlessWarning warning =
            new LeaderlessWarning(tasks.queue("raft", 10), () -> voters, false, lines::add);

    private void recordOutcome(int id, boolean responded) {
        warning.recordOutcome(
                id,
                List.of(QuorumCluster.endpoint(Math.abs(id))),
                responded
                        ? new QuorumPeers.Outcome.Unsupported()
                        : new QuorumPeers.Outcome.Failed(true));
    }

    private static VoterNode voter(int id) {
        return VoterNode.ofStatic(id, QuorumCluster.endpoint(id));
    }

    @Test
    void warnsOnceWithRequiredMajorityAndUnresponsiveVoters() {
        voters = new VoterSet(List.of(voter(1), voter(2), voter(3)));
        warning.begin();
        recordOutcome(2, false);
        recordOutcome(3, false);
        recordOutcome(2, true);
        tasks.runForMs(LeaderlessWarning.DELAY_MS - 1);
        assertThat(lines).isEmpty();

        warning.begin();
        tasks.runForMs(60_000);
        assertThat(lines)
                .containsExactly(
                        "No leader of the metadata quorum for 4 s: waiting for 2 of the voters"
                                + " 1@127.0.0.1:9001, 2@127.0.0.1:9002, 3@127.0.0.1:9003; no"
                                + " response from 3@127.0.0.1:9003");
    }

    @Test
    void brokerWarningListsUnresponsiveControllers() {
        warning.begin();
        recordOutcome(-2, false);
        tasks.runForMs(LeaderlessWarning.DELAY_MS);
        assertThat(lines)
                .containsExactly(
                        "No leader of the metadata quorum for 4 s: waiting for a controller to"
                                + " respond; no response from 127.0.0.1:9002");
    }

    @Test
    void listsNodesThatRejectTheClusterId() {
        short error = ErrorCode.INCONSISTENT_CLUSTER_ID.code();
        warning.begin();
        warning.recordOutcome(
                -2,
                List.of(QuorumCluster.endpoint(2)),
                new QuorumPeers.Outcome.Responded(new FetchResponse().errorCode(error)));
        warning.recordOutcome(
                3,
                List.of(QuorumCluster.endpoint(3)),
                new QuorumPeers.Outcome.Responded(new VoteResponse().errorCode(error)));

        tasks.runForMs(LeaderlessWarning.DELAY_MS);

        assertThat(lines)
                .singleElement()
                .asString()
                .endsWith("differs from that of 127.0.0.1:9002, 3@127.0.0.1:9003");
    }

    @Test
    void controllerWithoutVotersNamesTheSetting() {
        new LeaderlessWarning(tasks.queue("other", 10), () -> voters, true, lines::add).begin();
        tasks.runForMs(LeaderlessWarning.DELAY_MS);

        assertThat(lines).singleElement().asString().endsWith("set controller.quorum.voters");
    }

    @Test
    void doesNotWarnAboutShortElections() {
        warning.begin();
        tasks.runForMs(LeaderlessWarning.DELAY_MS / 2);
        warning.end();
        warning.begin();
        tasks.runForMs(LeaderlessWarning.DELAY_MS / 2);
        warning.end();
        tasks.runForMs(60_000);
        assertThat(lines).isEmpty();
    }
}
