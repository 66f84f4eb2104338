package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.ORIGIN;
import static dev.odradek.raft.driver.ScriptedQuorum.messageFrom;
import static dev.odradek.raft.driver.ScriptedQuorum.voter;
import static dev.odradek.raft.driver.ScriptedQuorum.voters;
import static dev.odradek.raft.driver.TestQuorum.config;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.QuorumStateFile;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.VoteRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the startup, the shutdown and the failure of a replica.
class QuorumLifecycleTest {
    private final ScriptedQuorum node = new ScriptedQuorum();

    private void assertUnavailable() {
        QuorumRequests requests = node.quorum.requests();
        var errors = new ArrayList<Short>();
        requests.vote(new VoteRequest(), ORIGIN, response -> errors.add(response.errorCode()));
        requests.describeQuorum(
                new DescribeQuorumRequest(), ORIGIN, response -> errors.add(response.errorCode()));
        requests.fetchSnapshot(
                snapshotOfOtherTopic(), ORIGIN, response -> errors.add(response.errorCode()));
        var resigned = node.quorum.resignGracefully();
        node.tasks.runDue();

        assertThat(errors).hasSize(3).containsOnly(ErrorCode.BROKER_NOT_AVAILABLE.code());
        assertThat(resigned).isDone();
    }

    private static FetchSnapshotRequest snapshotOfOtherTopic() {
        var request =
                (FetchSnapshotRequest)
                        messageFrom(
                                2, new Effect.Request.FetchSnapshot(1, OffsetAndEpoch.ZERO, 0, 10));
        request.topics().getFirst().name("other");
        return request;
    }

    @Test
    void soleVoterStoresItsElectionStateOnce() throws IOException {
        var renamed = new ArrayList<String>();
        node.disk.onCall((call, path) -> {
            if (call == DiskCall.RENAME) {
                renamed.add(path.toString());
            }
        });

        node.start(voters(1));

        assertThat(renamed).filteredOn(path -> path.contains(QuorumStateFile.NAME)).hasSize(1);
        assertThat(node.status().voted()).isEqualTo(voter(1).key());
    }

    @Test
    void newLeaderPublishesItsCorrectedVoterEntry() throws IOException {
        var outdated = new VoterNode(voter(1).key(), voter(1).endpoints(), (short) 1, (short) 1);

        node.format(new VoterSet(List.of(outdated))).start(VoterSet.EMPTY);

        assertThat(node.quorum.voters()).isEqualTo(voters(1));
    }

    @ParameterizedTest
    @CsvSource({"true, 1, true", "true, 0, false", "false, 1, false"})
    void ignoresStaticVotersIfTheLogHasItsOwn(boolean isDynamic, int staticVoters, boolean ignores)
            throws IOException {
        if (isDynamic) {
            node.format(voters(1));
        }

        assertThat(node.start(voters(staticVoters)).quorum.ignoresStaticVoters())
                .isEqualTo(ignores);
    }

    @Test
    void soleVoterHasNoOtherVotersToQuery() throws IOException {
        var results = new ArrayList<Map<Integer, Short>>();

        node.start(voters(1)).quorum.queryHighestLevels("metadata.version", results::add);

        assertThat(results).containsExactly(Map.of());
    }

    @Test
    void hasNoSnapshotOfAnotherTopic() throws IOException {
        node.start(voters(1));

        var response =
                node.send(node.quorum.requests()::fetchSnapshot, snapshotOfOtherTopic()).getFirst();

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(response.nodeEndpoints())
                .extracting(FetchSnapshotResponse.NodeEndpoint::host)
                .containsExactly("node1");
    }

    @ParameterizedTest
    @CsvSource({"-1, 60000", "0, 1000", "5000, 5000", "600000, 60000"})
    void appliesRetentionAsOftenAsItsLimitRequires(long retentionMs, long intervalMs) {
        var config =
                new MetadataQuorumConfig(
                        "", QuorumConfigs.defaults(voter(1), true), voters(1), -1, retentionMs);

        assertThat(config.cleanIntervalMs()).isEqualTo(intervalMs);
    }

    @Test
    void idleReplicaAppliesRetention() throws IOException {
        node.retentionMs = 0;
        node.start(voters(1)).snapshot();
        node.append("a");
        OffsetAndEpoch latest = node.snapshot();

        node.tasks.runForMs(1_000);

        assertThat(node.store.snapshots()).containsExactly(latest);
    }

    @Test
    void resignationCommitsTheRecordsThatWereStillAccepted() throws IOException {
        var resigned = node.start(voters(1)).quorum.resignGracefully();

        node.append("last");

        assertThat(resigned).isDone();
        assertThat(node.recorder.records).containsExactly(config("name", "last"));
    }

    @Test
    void resignationEndsAsSoonAsAnotherVoterLeads() throws IOException {
        var resigned = node.start(voters(3)).lead().quorum.resignGracefully();
        node.tasks.runForMs(500);
        assertThat(resigned).isNotDone();

        node.follow(2);

        assertThat(resigned).isDone();
    }

    @Test
    void closedFollowerHasNoOpenFilesAndRejectsRequests() throws IOException {
        node.start(voters(3)).follow(1);

        node.quorum.close();

        assertThat(node.disk.openFiles()).isEmpty();
        assertUnavailable();
    }

    @Test
    void closeWaitsForTheSnapshotThatIsBeingWritten() throws IOException {
        node.start(voters(1)).quorum.writeSnapshot(new OffsetAndEpoch(1, 1), 0, List.of(), _ -> {});
        node.tasks.runOne();

        node.quorum.close();

        assertThat(node.store.snapshots()).containsExactly(new OffsetAndEpoch(1, 1));
    }

    @Test
    void failedSnapshotStopsTheReplicaAndLeavesNoFile() throws IOException {
        node.start(voters(1));
        node.disk.fail(
                DiskCall.WRITE,
                path -> path.toString().endsWith(".part"),
                2,
                DiskError.INPUT_OUTPUT);

        node.snapshot();

        assertThat(node.failures).singleElement().isInstanceOf(IOException.class);
        assertThat(node.namesEndingWith(".part")).isEmpty();
        assertUnavailable();
    }
}
