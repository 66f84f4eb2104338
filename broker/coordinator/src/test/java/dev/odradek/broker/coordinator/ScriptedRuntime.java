package dev.odradek.broker.coordinator;

import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.ListGroupsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/// A coordinator with one partition, whose operations the test supplies.
final class ScriptedRuntime {
    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final MemoryLog log = new MemoryLog(0, 0);
    final CoordinatorBudget budget = new CoordinatorBudget(clock);
    final CoordinatorRuntime<Shard> runtime;

    /// Every shard that has been created, in order.
    final List<Shard> shards = new ArrayList<>();

    private final List<Consumer<CoordinatorResult>> scripts = new ArrayList<>();

    /// Remembers the group names of its records, which ListGroups returns.
    static final class Shard implements CoordinatorShard {
        final ShardContext context;
        final List<String> groups = new ArrayList<>();

        Shard(ShardContext context) {
            this.context = context;
        }

        @Override
        public void replay(long offset, long producerId, CoordinatorRecord record) {
            groups.add(((GroupMetadataKey) record.key()).group());
        }

        @Override
        public void replayMarker(long producerId, boolean committed) {}

        @Override
        public void onLoaded(CoordinatorResult result) {}

        @Override
        public void onUnloaded(CoordinatorResult result) {}

        @Override
        public void onTimer(TimerKey key, CoordinatorResult result) {}

        @Override
        public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {}

        private ListGroupsResponse list() {
            return new ListGroupsResponse()
                    .groups(
                            groups.stream()
                                    .map(id -> new ListGroupsResponse.ListedGroup().groupId(id))
                                    .toList());
        }
    }

    ScriptedRuntime() {
        var operations = new OperationTable<Shard>();
        operations.on(
                Apis.HEARTBEAT,
                HeartbeatRequest::groupId,
                (_, _, request, result) -> {
                    scripts.get(request.generationId()).accept(result);
                    return new HeartbeatResponse();
                });
        operations.onEveryShard(Apis.LIST_GROUPS, (shard, _, _, _) -> shard.list());
        var definition =
                new CoordinatorRuntime.Definition<>(
                        CoordinatorType.GROUP,
                        1,
                        "test",
                        1,
                        operations,
                        context -> {
                            shards.add(new Shard(context));
                            return shards.getLast();
                        },
                        GroupRecordCodec.INSTANCE,
                        new ShardSettings(Codec.NONE, 1_000, 5_000));
        runtime = new CoordinatorRuntime<>(definition, clock, tasks, budget);
        runtime.onElection(log);
        tasks.runDue();
    }

    static CoordinatorRecord record(String group) {
        return CoordinatorRecord.tombstone(new GroupMetadataKey().group(group));
    }

    /// Queues an operation, and returns the list that receives its outcome.
    List<ErrorCode> submit(Consumer<CoordinatorResult> script) {
        var outcome = new ArrayList<ErrorCode>();
        scripts.add(script);
        runtime.submitLocal(
                Apis.HEARTBEAT,
                4,
                new HeartbeatRequest().groupId("g").generationId(scripts.size() - 1),
                response -> outcome.add(ErrorCode.of(response.errorCode())));
        return outcome;
    }

    List<ErrorCode> run(Consumer<CoordinatorResult> script) {
        List<ErrorCode> outcome = submit(script);
        tasks.runDue();
        return outcome;
    }

    List<ErrorCode> write(String group) {
        return run(result -> result.append(record(group)));
    }
}
