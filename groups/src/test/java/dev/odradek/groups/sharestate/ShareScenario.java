package dev.odradek.groups.sharestate;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioTimers;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One share coordinator shard with an in-memory log and a manual clock.
final class ShareScenario {
    static final String GROUP = "g";
    private static final long START_MS = 1_000_000;

    private final ShareCoordinatorSettings settings;
    private final ScenarioTopics topics = new ScenarioTopics();
    private final List<EncodedRecord> log = new ArrayList<>();
    private ScenarioTimers timers = new ScenarioTimers();
    private boolean isReplicating = true;
    private long startMs = START_MS;
    private ShareCoordinatorShard shares;
    private ShardCore<ShareCoordinatorShard> shard;
    private long discardedBefore;
    private @Nullable ErrorCode appendError;

    ShareScenario(ShareCoordinatorSettings settings) {
        this.settings = settings;
        load();
    }

    /// Replaces the shard with a new one that is loaded from the log, as after a failover.
    void load() {
        startMs = nowMs();
        timers = new ScenarioTimers();
        var undo = new UndoLog();
        shares =
                new ShareCoordinatorShard(
                        settings,
                        topics::view,
                        new ShardContext(
                                undo, 0, (_, _) -> {}, offset -> discardedBefore = offset));
        shard =
                new ShardCore<>(
                        shares,
                        undo,
                        timers,
                        ShareRecordCodec.INSTANCE,
                        new ShardCore.Limits(BatchLimit.ofBytes(1_000_000), 5_000));
        for (int i = (int) discardedBefore; i < log.size(); i++) {
            shard.replay(i, -1, decoded(log.get(i)));
        }
        shard.loaded(nowMs(), log.size(), log.size());
    }

    static CoordinatorRecord decoded(EncodedRecord record) {
        byte[] value = record.value();
        CoordinatorRecord decoded =
                ShareRecordCodec.INSTANCE.decode(
                        Unpooled.wrappedBuffer(record.key()),
                        value == null ? null : Unpooled.wrappedBuffer(value));
        if (decoded == null) {
            throw new AssertionError("Unknown record type");
        }
        return decoded;
    }

    ScenarioTopics topics() {
        return topics;
    }

    List<EncodedRecord> log() {
        return log;
    }

    long nowMs() {
        return startMs + timers.nowMs();
    }

    /// Returns the offset up to which the shard has pruned its log.
    long discardedBefore() {
        return discardedBefore;
    }

    /// Returns the group's state for a partition, or null if there is no state.
    @Nullable ShareState state(Uuid topicId, int partition) {
        return shares.state(new SharePartitionKey(GROUP, topicId, partition));
    }

    /// Passes an abort marker to the shard, as if its log contained one.
    void replayMarker() {
        shares.replayMarker(1, false);
    }

    boolean hasProgress(Uuid topicId, int partition) {
        return shares.hasProgress(new SharePartitionKey(GROUP, topicId, partition));
    }

    /// Leaves all further records uncommitted.
    void stopReplication() {
        isReplicating = false;
    }

    /// Makes all further appends fail with `error`, or succeed again if it is null.
    void failAppends(@Nullable ErrorCode error) {
        appendError = error;
    }

    /// Advances the clock.
    ///
    /// @param after called after each timer has fired
    void advance(long ms, Consumer<TimerKey> after) {
        timers.advance(
                ms,
                timer -> {
                    shard.onTimer(nowMs(), timer);
                    flush();
                    after.accept(timer);
                });
    }

    void deleteTopic(String name) {
        Uuid id = topics.view().idOf(name);
        topics.delete(name);
        decide((shares, result) -> shares.onTopicsDeleted(Map.of(name, id), result));
    }

    /// Sends a request for one partition and returns its result.
    <Q extends Message, R extends Message, P, A> A send(
            ShareStateApi<Q, R, P, A> api, Uuid topicId, P requested) {
        return api.results(submit(api, topicId, requested).get()).getFirst().content();
    }

    <Q extends Message, R extends Message, P, A> CapturedResponse<R> submit(
            ShareStateApi<Q, R, P, A> api, Uuid topicId, P requested) {
        Q request = api.request(GROUP, List.of(new Part<>(topicId, requested)));
        var pending = new CapturedResponse<R>();
        var operation = ShareOperations.table().of(api.api());
        decide((shares, result) ->
                operation.handle(shares, new Broker(), request, pending, result));
        return pending;
    }

    private void decide(BiConsumer<ShareCoordinatorShard, CoordinatorResult> decision) {
        shard.execute(nowMs(), decision);
        flush();
    }

    private void flush() {
        while (!shard.pending().isEmpty()) {
            if (appendError != null) {
                shard.appendFailed(nowMs(), appendError);
                return;
            }
            log.addAll(shard.pending());
            shard.appended(nowMs(), log.size() - 1);
            if (isReplicating) {
                shard.committed(nowMs(), log.size());
            }
        }
    }

    private record Broker() implements ClientContext {
        @Override
        public String clientId() {
            return "";
        }

        @Override
        public String clientHost() {
            return "";
        }

        @Override
        public int apiVersion() {
            return 0;
        }
    }
}
