package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Drives one core from a test: sends it events, records its effects, and applies the log effects.
final class ScriptedCore {
    final EntryLog log;
    final RaftCore core;
    final List<Effect> effects = new ArrayList<>();
    long nowMs = 1_000;
    private @Nullable ElectionState persisted;

    ScriptedCore(int id, VoterSet voters, EntryLog log, @Nullable ElectionState stored) {
        this(
                QuorumConfigs.defaults(Replicas.voter(id), true),
                Replicas.history(voters),
                log,
                stored);
    }

    ScriptedCore(
            QuorumConfig config,
            VoterHistory voters,
            EntryLog log,
            @Nullable ElectionState stored) {
        this.log = log;
        this.core =
                new RaftCore(
                        config,
                        log,
                        voters,
                        stored,
                        new SplittableRandom(config.local().key().id()),
                        nowMs);
        perform(core.start(nowMs));
    }

    static ScriptedCore voter(
            int id, int voterCount, EntryLog log, @Nullable ElectionState stored) {
        int[] ids = new int[voterCount];
        for (int i = 0; i < voterCount; i++) {
            ids[i] = i + 1;
        }
        return new ScriptedCore(id, Replicas.voters(ids), log, stored);
    }

    /// Returns the leader of a three-voter quorum that was elected in `epoch` and has flushed its
    /// first record.
    static ScriptedCore leaderOfThree(EntryLog log, int epoch) {
        var script = voter(1, 3, log, new ElectionState(epoch - 1, -1, null, Set.of()));
        script.elapse(2_001);
        script.voteFrom(2, true);
        script.voteFrom(2, true);
        return script;
    }

    /// @return the effects of this event
    List<Effect> step(RaftEvent event) {
        effects.clear();
        perform(core.step(event, nowMs));
        return effects;
    }

    List<Effect> elapse(long ms) {
        nowMs += ms;
        return step(new RaftEvent.Tick());
    }

    /// Advances the time to the tick that the core has scheduled.
    List<Effect> nextTick() {
        return elapse(core.nextTickMs() - nowMs);
    }

    private void perform(List<Effect> done) {
        effects.addAll(done);
        for (Effect effect : done) {
            switch (effect) {
                case Effect.AppendEpochStart e -> {
                    log.append(e.epoch());
                    log.flushed = log.entries.size();
                    perform(core.step(new RaftEvent.Appended(log.flushed), nowMs));
                    perform(core.step(new RaftEvent.Flushed(log.flushed), nowMs));
                }
                case Effect.AppendFetched e -> {
                    if (e.records() instanceof EntryLog.Entries entries) {
                        log.entries.addAll(entries.entries());
                    }
                }
                case Effect.Truncate e -> {
                    while (log.entries.size() > e.endOffset()) {
                        log.entries.removeLast();
                    }
                }
                case Effect.PersistElection e -> persisted = e.state();
                default -> {}
            }
        }
    }

    /// Returns the last persisted election state, or null if none was persisted.
    @Nullable ElectionState persisted() {
        return persisted;
    }

    <T extends Effect> List<T> all(Class<T> type) {
        var found = new ArrayList<T>();
        for (Effect effect : effects) {
            if (type.isInstance(effect)) {
                found.add(type.cast(effect));
            }
        }
        return found;
    }

    Effect.Send sendTo(int id) {
        for (Effect.Send send : all(Effect.Send.class)) {
            if (send.to() == id) {
                return send;
            }
        }
        throw new AssertionError("No request to " + id + " in " + effects);
    }

    Effect.Response lastResponse() {
        return all(Effect.SendResponse.class).getLast().response();
    }

    /// Delivers another voter's response to the core's last vote request.
    void voteFrom(int id, boolean granted) {
        Effect.Send request = sendTo(id);
        step(
                new RaftEvent.VoteResponded(
                        id, request.number(), ErrorCode.NONE, noLeader(core.epoch()), granted));
    }

    boolean requestVote(int from, int epoch, OffsetAndEpoch lastOffset, boolean preVote) {
        step(
                new RaftEvent.VoteRequested(
                        1, Replicas.key(from), epoch, lastOffset, preVote, core.local));
        return lastResponse() instanceof Effect.Response.Voted voted && voted.granted();
    }

    void beginEpoch(int leader, int epoch) {
        step(
                new RaftEvent.BeginEpochRequested(
                        1, leader, epoch, Replicas.voter(leader).endpoints(), core.local));
    }

    void fetchFrom(int id, long offset, int lastEpoch) {
        step(
                new RaftEvent.FetchRequested(
                        1, Replicas.key(id), core.epoch(), offset, lastEpoch, -1, 0, 1_000, false));
    }

    /// Delivers the leader's response to the given fetch.
    void fetched(Effect.Send fetch, long highWatermark, EntryLog.Entry... entries) {
        step(
                new RaftEvent.FetchResponded(
                        fetch.to(),
                        fetch.number(),
                        ErrorCode.NONE,
                        new RaftEvent.LeaderHint(fetch.to(), core.epoch(), List.of()),
                        highWatermark,
                        null,
                        null,
                        new EntryLog.Entries(List.of(entries))));
    }

    void diverges(Effect.Send fetch, OffsetAndEpoch end) {
        step(
                new RaftEvent.FetchResponded(
                        fetch.to(),
                        fetch.number(),
                        ErrorCode.NONE,
                        new RaftEvent.LeaderHint(fetch.to(), core.epoch(), List.of()),
                        -1,
                        end,
                        null,
                        new EntryLog.Entries(List.of())));
    }

    /// Returns a stored election state without a vote.
    static ElectionState following(int leader, int epoch) {
        return new ElectionState(epoch, leader, null, Set.of());
    }

    static RaftEvent.LeaderHint leader(int id, int epoch) {
        return new RaftEvent.LeaderHint(id, epoch, List.of());
    }

    static RaftEvent.LeaderHint noLeader(int epoch) {
        return new RaftEvent.LeaderHint(ElectionState.NO_LEADER, epoch, List.of());
    }

    static OffsetAndEpoch at(long offset, int epoch) {
        return new OffsetAndEpoch(offset, epoch);
    }
}
