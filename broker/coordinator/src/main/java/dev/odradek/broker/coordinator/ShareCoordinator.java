package dev.odradek.broker.coordinator;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.sharestate.ShareCoordinatorSettings;
import dev.odradek.groups.sharestate.ShareCoordinatorShard;
import dev.odradek.groups.sharestate.ShareOperations;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareRecordCodec;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The share coordinator, built from the broker settings.
///
/// Thread-safe.
public final class ShareCoordinator {
    private final CoordinatorRuntime<ShareCoordinatorShard> runtime;
    private final ShareMeters meters;

    private ShareCoordinator(
            CoordinatorRuntime<ShareCoordinatorShard> runtime, ShareMeters meters) {
        this.runtime = runtime;
        this.meters = meters;
    }

    /// @param topics supplies the latest topic metadata on each call
    public static ShareCoordinator open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            CoordinatorBudget budget,
            Supplier<TopicsView> topics) {
        var settings =
                new ShareCoordinatorSettings(
                        config.get(
                                ShareGroupSettings
                                        .SHARE_COORDINATOR_SNAPSHOT_UPDATE_RECORDS_PER_SNAPSHOT),
                        config.get(
                                ShareGroupSettings
                                        .SHARE_COORDINATOR_COLD_PARTITION_SNAPSHOT_INTERVAL_MS),
                        config.get(
                                ShareGroupSettings
                                        .SHARE_COORDINATOR_STATE_TOPIC_PRUNE_INTERVAL_MS));
        var definition =
                new CoordinatorRuntime.Definition<>(
                        CoordinatorType.SHARE,
                        CoordinatorType.SHARE.partitionCount(config),
                        "share-coordinator",
                        config.get(ShareGroupSettings.SHARE_COORDINATOR_THREADS),
                        ShareOperations.table(),
                        shard -> new ShareCoordinatorShard(settings, topics, shard),
                        ShareRecordCodec.INSTANCE,
                        new ShardSettings(
                                compression(config),
                                config.get(ShareGroupSettings.SHARE_COORDINATOR_LOAD_BUFFER_SIZE),
                                config.get(ShareGroupSettings.SHARE_COORDINATOR_WRITE_TIMEOUT_MS)));
        return new ShareCoordinator(
                new CoordinatorRuntime<>(definition, clock, tasks, budget), new ShareMeters(clock));
    }

    private static Codec compression(BrokerConfig config) {
        Compression compression =
                Compression.of(
                        config.get(
                                ShareGroupSettings
                                        .SHARE_COORDINATOR_STATE_TOPIC_COMPRESSION_CODEC));
        return compression == null ? Codec.NONE : Codec.of(compression);
    }

    public CoordinatorRuntime<ShareCoordinatorShard> runtime() {
        return runtime;
    }

    public ShareMeters meters() {
        return meters;
    }

    /// Submits each share partition of the request to its shard.
    ///
    /// @param onResponse called once, on any thread; partitions that this broker does not
    ///   coordinate have an error
    public <Q extends Message, R extends Message, P, A> void submit(
            ShareStateApi<Q, R, P, A> api, Q request, Consumer<R> onResponse) {
        String groupId = api.groupId(request);
        List<Part<P>> parts = groupId.isEmpty() ? List.of() : api.parts(request);
        long sinceNanos = meters.now();
        var responses =
                new ResultCollector<R>(
                        parts.size(),
                        each -> {
                            if (api == ShareStateApis.WRITE) {
                                meters.written(parts.size(), sinceNanos);
                            }
                            onResponse.accept(
                                    each.size() == 1 ? each.getFirst() : merge(api, each));
                        });
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            runtime.submitLocal(
                    api.api(),
                    api.api().highestVersion(),
                    api.request(groupId, List.of(parts.get(i))),
                    response -> responses.set(index, response));
        }
    }

    /// Merges responses into one result per partition. Kafka brokers repeat a partition in a
    /// request when several writes were queued, and expect a single result for all of them.
    private static <R extends Message, A> R merge(
            ShareStateApi<?, R, ?, A> api, List<R> responses) {
        Map<SharePartitionKey, Part<A>> results = new LinkedHashMap<>();
        for (R response : responses) {
            for (Part<A> result : api.results(response)) {
                results.merge(
                        new SharePartitionKey("", result.topicId(), api.index(result.content())),
                        result,
                        (first, next) ->
                                api.error(first.content()) == ErrorCode.NONE ? next : first);
            }
        }
        return api.response(List.copyOf(results.values()));
    }
}
