package dev.odradek.raft.core;

import static dev.odradek.raft.core.ScriptedCore.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests KIP-853: voters with directory IDs, and voter sets stored in the log.
class Kip853Test {
    private static final ReplicaKey REFORMATTED = new ReplicaKey(2, new Uuid(99, 99));

    /// Expects INVALID_VOTER_KEY if the voter key in the request does not match the recipient.
    @Test
    void rejectsVoteRequestWithWrongVoterKey() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);

        script.step(
                new RaftEvent.VoteRequested(
                        1,
                        Replicas.key(2),
                        1,
                        at(0, 0),
                        false,
                        new ReplicaKey(1, new Uuid(98, 98))));

        assertThat(script.lastResponse())
                .isEqualTo(new Effect.Response.Rejected(ErrorCode.INVALID_VOTER_KEY));
        assertThat(script.core.state.election().voted()).isNull();
    }

    /// KAFKA-14077: a reformatted voter is a different replica and does not inherit a granted vote.
    @Test
    void reformattedCandidateDoesNotInheritVote() {
        var script = ScriptedCore.voter(1, 3, new EntryLog(), null);
        assertThat(script.requestVote(2, 1, at(0, 0), false)).isTrue();

        script.step(
                new RaftEvent.VoteRequested(1, REFORMATTED, 1, at(0, 0), false, script.core.local));

        assertThat(script.lastResponse()).isEqualTo(new Effect.Response.Voted(false));
    }

    /// A replica with a voter's node ID but a different directory ID is an observer.
    @Test
    void fetchFromReformattedVoterDoesNotAdvanceHighWatermark() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);

        script.step(new RaftEvent.FetchRequested(1, REFORMATTED, 5, 1, 5, -1, 0, 1_000, false));

        assertThat(script.core.highWatermark()).isEqualTo(-1);
        assertThat(script.core.observerStates(script.nowMs)).containsKey(REFORMATTED);
    }

    @Test
    void reformattedVoterActsAsObserver() {
        var core =
                new RaftCore(
                        QuorumConfigs.defaults(
                                new VoterNode(REFORMATTED, List.of(), (short) 0, (short) 1), true),
                        new EntryLog(),
                        Replicas.history(Replicas.voters(1, 2, 3)),
                        null,
                        new SplittableRandom(1),
                        0);
        core.start(0);

        core.step(new RaftEvent.Tick(), 100_000);

        assertThat(core.isVoter()).isFalse();
        assertThat(core.roleName()).isEqualTo("observer");
    }

    /// A voter set takes effect as soon as it is in the log, even before it is committed.
    @Test
    void voterSetTakesEffectWhenAppended() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.log.append(5);
        script.step(new RaftEvent.Appended(2));
        script.step(new RaftEvent.Flushed(2));
        script.fetchFrom(2, 2, 5);
        assertThat(script.core.highWatermark()).isEqualTo(2);

        script.log.append(5);
        script.step(new RaftEvent.VotersRead(2, Replicas.voters(1, 2, 3, 4, 5)));
        script.step(new RaftEvent.Appended(3));
        script.step(new RaftEvent.Flushed(3));
        script.fetchFrom(2, 3, 5);
        assertThat(script.core.highWatermark()).isEqualTo(2);
        script.fetchFrom(5, 3, 5);

        assertThat(script.core.highWatermark()).isEqualTo(3);
    }

    @Test
    void truncationRevertsUncommittedVoterSet() {
        var script = ScriptedCore.voter(1, 3, new EntryLog().append(1, 2, 2), state(2));
        script.step(new RaftEvent.VotersRead(2, Replicas.voters(1, 2)));
        script.step(new RaftEvent.KraftVersionRead(2, (short) 1));
        script.beginEpoch(2, 3);

        script.diverges(script.sendTo(2), at(2, 2));

        assertThat(script.core.voters().last().ids()).containsExactly(1, 2, 3);
    }

    /// The first leader copies kraft.version and the voters from the bootstrap checkpoint to the
    /// log.
    @Test
    void firstLeaderAppendsBootstrapVoters() {
        var history = new VoterHistory(VoterSet.EMPTY);
        history.kraftVersionAt(VoterHistory.BOOTSTRAP_OFFSET, (short) 1);
        history.votersAt(VoterHistory.BOOTSTRAP_OFFSET, Replicas.voters(1));

        assertThat(epochStart(history).voters()).isEqualTo(Replicas.voters(1));
        assertThat(epochStart(Replicas.history(Replicas.voters(1))).voters()).isNull();
    }

    /// A leader corrects its own outdated entry in the voter set.
    @Test
    void leaderAppendsItsChangedEndpoints() {
        var old =
                new VoterNode(
                        Replicas.key(1),
                        List.of(new QuorumEndpoint("CONTROLLER", "old", 1)),
                        (short) 0,
                        (short) 1);

        VoterSet written = epochStart(Replicas.history(new VoterSet(List.of(old)))).voters();

        assertThat(written).isEqualTo(Replicas.voters(1));
    }

    /// With kraft.version 0, an epoch starts with only the leader change record.
    @Test
    void appendsNoVotersAtKraftVersion0() {
        var history =
                new VoterHistory(
                        new VoterSet(
                                List.of(
                                        VoterNode.ofStatic(
                                                1, new QuorumEndpoint("CONTROLLER", "h", 1)))));

        assertThat(epochStart(history).voters()).isNull();
    }

    private static Effect.AppendEpochStart epochStart(VoterHistory history) {
        var core =
                new RaftCore(
                        QuorumConfigs.defaults(Replicas.voter(1), true),
                        new EntryLog(),
                        history,
                        null,
                        new SplittableRandom(1),
                        0);
        for (Effect effect : core.start(0)) {
            if (effect instanceof Effect.AppendEpochStart start) {
                return start;
            }
        }
        throw new AssertionError("No epoch was started");
    }

    private static ElectionState state(int epoch) {
        return new ElectionState(epoch, ElectionState.NO_LEADER, null, Set.of());
    }

    /// Kafka's leaders write endpoints in hash map order. If the order mattered, a voter would send
    /// UpdateRaftVoter requests indefinitely.
    @Test
    void voterEqualityIgnoresEndpointOrder() {
        var old = new QuorumEndpoint("CONTROLLER", "a", 9093);
        var next = new QuorumEndpoint("CONTROLLER_NEW", "a", 9094);
        var advertised = new VoterNode(Replicas.key(1), List.of(next, old), (short) 0, (short) 1);
        var written = new VoterNode(Replicas.key(1), List.of(old, next), (short) 0, (short) 1);

        assertThat(written).isEqualTo(advertised).hasSameHashCodeAs(advertised);
        assertThat(new VoterNode(Replicas.key(1), List.of(old), (short) 0, (short) 1))
                .isNotEqualTo(advertised);
    }

    private static ScriptedCore leaderThatRemovesItself() {
        var script = ScriptedCore.leaderOfThree(new EntryLog(), 5);
        script.fetchFrom(2, 1, 5);
        script.log.append(5);
        script.step(new RaftEvent.VotersRead(1, Replicas.voters(2, 3)));
        script.step(new RaftEvent.Appended(2));
        script.step(new RaftEvent.Flushed(2));
        return script;
    }

    @Test
    void removedLeaderDoesNotCountItsOwnLog() {
        var script = leaderThatRemovesItself();

        script.fetchFrom(2, 2, 5);
        assertThat(script.core.highWatermark()).isEqualTo(1);

        script.fetchFrom(3, 2, 5);
        assertThat(script.core.highWatermark()).isEqualTo(2);
    }

    @Test
    void removedLeaderResignsWithoutFetchesFromMajorityOfRemainingVoters() {
        var script = leaderThatRemovesItself();
        script.elapse(2_000);
        script.fetchFrom(2, 2, 5);
        assertThat(script.core.isLeader()).isTrue();

        script.elapse(1_000);

        assertThat(script.core.isLeader()).isFalse();
    }

    /// The leader counts its fetch offset as durable as soon as it is added to the voters.
    @Test
    void observingControllerFlushesBeforeItsNextFetch() {
        var script =
                ScriptedCore.voter(4, 3, new EntryLog(), new ElectionState(5, 2, null, Set.of()));

        script.fetched(script.sendTo(2), 0, new EntryLog.Entry(5, "a"));

        assertThat(script.core.isVoter()).isFalse();
        assertThat(script.all(Effect.Flush.class)).hasSize(1);
        assertThat(script.all(Effect.Send.class)).isEmpty();
    }
}
