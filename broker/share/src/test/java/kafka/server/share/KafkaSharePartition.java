package kafka.server.share;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;
import org.apache.kafka.server.share.fetch.AcquisitionLockTimerTask;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionStateBatchData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchPartitionData;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

/// Wraps Kafka's own share-partition with a clock and a share coordinator that the caller controls.
/// Declared in Kafka's package because the constructor is package-private.
public final class KafkaSharePartition {
    private static final TopicIdPartition PARTITION =
            new TopicIdPartition(new Uuid(11, 12), 0, "orders");

    /// The group's only override is the name of a dead-letter topic.
    private static final GroupConfigManager GROUPS = groups();

    private final ManualTimer timer = new ManualTimer();
    private final List<Write> writes = new ArrayList<>();
    private final List<DeadLetters> deadLetters = new ArrayList<>();
    private final SharePartition partition;
    private long nowMs;

    /// A pending write to the share coordinator.
    public record Write(
            PartitionStateBatchData data, CompletableFuture<WriteShareGroupStateResult> answer) {
        public void answer(Errors error) {
            answer.complete(
                    new WriteShareGroupStateResult.Builder()
                            .setTopicsData(
                                    List.of(
                                            new TopicData<>(
                                                    PARTITION.topicId(),
                                                    List.of(
                                                            PartitionFactory.newPartitionErrorData(
                                                                    0,
                                                                    error.code(),
                                                                    error.message())))))
                            .build());
        }
    }

    /// A pending write to the dead-letter topic.
    public record DeadLetters(
            ShareGroupDLQRecordParameter records, CompletableFuture<Void> result) {}

    /// @param hasDeadLetters whether `share.version` is 2
    public KafkaSharePartition(
            int recordLocksMax,
            int deliveryCountLimit,
            int recordLockMs,
            boolean hasDeadLetters,
            long startOffset,
            List<PersisterStateBatch> written) {
        var time =
                (Time)
                        Proxy.newProxyInstance(
                                Time.class.getClassLoader(),
                                new Class<?>[] {Time.class},
                                (_, _, _) -> nowMs);
        var persister =
                (Persister)
                        Proxy.newProxyInstance(
                                Persister.class.getClassLoader(),
                                new Class<?>[] {Persister.class},
                                (_, method, arguments) ->
                                        method.getName().equals("readState")
                                                ? loaded(startOffset, written)
                                                : write(arguments[0]));
        partition =
                new SharePartition(
                        "group",
                        PARTITION,
                        0,
                        recordLocksMax,
                        deliveryCountLimit,
                        recordLockMs,
                        timer,
                        time,
                        persister,
                        null,
                        _ -> {},
                        new ShareGroupConfigProvider(GROUPS),
                        null,
                        () -> hasDeadLetters,
                        new ShareGroupDLQManager() {
                            @Override
                            public CompletableFuture<Void> enqueue(
                                    ShareGroupDLQRecordParameter records) {
                                deadLetters.add(
                                        new DeadLetters(records, new CompletableFuture<>()));
                                return deadLetters.getLast().result();
                            }

                            @Override
                            public void stop() {}
                        });
        partition.maybeInitialize().join();
    }

    private static GroupConfigManager groups() {
        var defaults =
                new AbstractConfig(
                        Utils.mergeConfigs(
                                List.of(
                                        GroupCoordinatorConfig.CONFIG_DEF,
                                        ShareGroupConfig.CONFIG_DEF)),
                        Map.of(),
                        false);
        var groups =
                new GroupConfigManager(
                        new GroupCoordinatorConfig(defaults), new ShareGroupConfig(defaults));
        var overrides = new Properties();
        overrides.put("errors.deadletterqueue.topic.name", "dlq.orders");
        groups.updateGroupConfig("group", overrides);
        return groups;
    }

    private static CompletableFuture<ReadShareGroupStateResult> loaded(
            long startOffset, List<PersisterStateBatch> written) {
        return CompletableFuture.completedFuture(
                new ReadShareGroupStateResult.Builder()
                        .setTopicsData(
                                List.of(
                                        new TopicData<>(
                                                PARTITION.topicId(),
                                                List.of(
                                                        PartitionFactory.newPartitionAllData(
                                                                0,
                                                                0,
                                                                startOffset,
                                                                (short) 0,
                                                                null,
                                                                written)))))
                        .build());
    }

    private CompletableFuture<WriteShareGroupStateResult> write(Object request) {
        var parameters = (WriteShareGroupStateParameters) request;
        var answer = new CompletableFuture<WriteShareGroupStateResult>();
        var data =
                parameters
                        .groupTopicPartitionData()
                        .topicsData()
                        .getFirst()
                        .partitions()
                        .getFirst();
        writes.add(new Write(data, answer));
        return answer;
    }

    /// Returns the writes since the previous call.
    public List<Write> takeWrites() {
        List<Write> taken = List.copyOf(writes);
        writes.clear();
        return taken;
    }

    /// Returns the writes to the dead-letter topic since the previous call.
    public List<DeadLetters> takeDeadLetters() {
        List<DeadLetters> taken = List.copyOf(deadLetters);
        deadLetters.clear();
        return taken;
    }

    public long startOffset() {
        return partition.startOffset();
    }

    public long endOffset() {
        return partition.endOffset();
    }

    public int deliveryCompleteCount() {
        return partition.deliveryCompleteCount();
    }

    public long nextFetchOffset() {
        return partition.nextFetchOffset();
    }

    public boolean canAcquireRecords() {
        return partition.canAcquireRecords();
    }

    public List<AcquiredRecords> acquire(
            String member,
            boolean isRecordLimit,
            int batchSize,
            int recordsMax,
            long fetchOffset,
            ByteBuffer records,
            List<AbortedTransaction> aborted) {
        var fetched =
                new FetchPartitionData(
                        Errors.NONE,
                        Long.MAX_VALUE,
                        0,
                        MemoryRecords.readableRecords(records),
                        Optional.empty(),
                        OptionalLong.empty(),
                        Optional.of(aborted),
                        OptionalInt.empty(),
                        false);
        return partition
                .acquire(
                        member,
                        isRecordLimit
                                ? ShareAcquireMode.RECORD_LIMIT
                                : ShareAcquireMode.BATCH_OPTIMIZED,
                        batchSize,
                        recordsMax,
                        fetchOffset,
                        fetched,
                        aborted.isEmpty()
                                ? FetchIsolation.HIGH_WATERMARK
                                : FetchIsolation.TXN_COMMITTED)
                .acquiredRecords();
    }

    public CompletableFuture<Void> acknowledge(
            String member, List<ShareAcknowledgementBatch> batches) {
        return partition.acknowledge(member, batches);
    }

    public CompletableFuture<Void> release(String member) {
        return partition.releaseAcquiredRecords(member);
    }

    public void onLogStart(long logStartOffset) {
        partition.updateCacheAndOffsets(logStartOffset);
    }

    /// Advances the clock and expires locks.
    public void advance(long nowMs) {
        this.nowMs = nowMs;
        timer.runDue();
    }

    @Override
    public String toString() {
        return partition.cachedState().toString();
    }

    /// A timer that runs due tasks on demand, earliest first.
    private final class ManualTimer implements Timer {
        private final List<Entry> entries = new ArrayList<>();

        private record Entry(TimerTaskEntry entry, TimerTask task, long atMs) {}

        @Override
        public void add(TimerTask task) {
            long atMs = ((AcquisitionLockTimerTask) task).expirationMs();
            entries.add(new Entry(new TimerTaskEntry(task, atMs), task, atMs));
        }

        void runDue() {
            List<Entry> due =
                    entries.stream()
                            .filter(entry -> entry.atMs() <= nowMs)
                            .sorted(Comparator.comparingLong(Entry::atMs))
                            .toList();
            entries.removeAll(due);
            for (Entry each : due) {
                if (!each.entry().cancelled()) {
                    each.task().run();
                }
            }
        }

        @Override
        public boolean advanceClock(long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int size() {
            return entries.size();
        }

        @Override
        public void close() {}
    }
}
