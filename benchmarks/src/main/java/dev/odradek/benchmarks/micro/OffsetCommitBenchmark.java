package dev.odradek.benchmarks.micro;

import dev.odradek.groups.GroupCoordinatorSettings;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupOperations;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.assignor.UniformAssignor;
import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.offsets.CommittedOffsetSettings;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorOperation;
import dev.odradek.groups.shard.CoordinatorTimer;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.share.ShareSettings;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/// One OffsetCommit from a consumer with manually assigned partitions, in one of about a thousand
/// groups. Covers handling the request, encoding and replaying its records, and completing the
/// response. The records count as written and committed immediately; the log itself is excluded.
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // prepare() initializes the fields
public class OffsetCommitBenchmark extends PartBenchmark {
    private static final int GROUPS = 1024;
    private static final short VERSION = Apis.OFFSET_COMMIT.highestVersion();
    private static final Uuid TOPIC = new Uuid(0x1234_5678_9abc_def0L, 42);
    private static final long RETENTION_MS = 7L * 24 * 60 * 60 * 1000;

    private static final HeartbeatTimes TIMES = new HeartbeatTimes(45_000, 5_000, 1_000);

    @Param({"1", "10"})
    public int partitions;

    private final OffsetCommitRequest[] requests = new OffsetCommitRequest[GROUPS];
    private final OffsetCommitRequestData[] kafkaRequests = new OffsetCommitRequestData[GROUPS];
    private final CapturedResponse captured = new CapturedResponse();
    private ShardCore<GroupCoordinatorShard> shard;
    private CoordinatorOperation<GroupCoordinatorShard, OffsetCommitRequest, OffsetCommitResponse>
            operation;
    private KafkaGroups kafkaGroups;
    private long endOffset;
    private int next;

    @Setup
    public void prepare(Blackhole hole) {
        var undo = new UndoLog();
        var settings =
                new GroupCoordinatorSettings(
                        new ClassicGroupSettings(3_000, Integer.MAX_VALUE, 6_000, 1_800_000),
                        new ConsumerGroupSettings(
                                Integer.MAX_VALUE,
                                List.of(new UniformAssignor()),
                                MigrationPolicy.BIDIRECTIONAL,
                                600_000,
                                _ -> TIMES),
                        new ShareSettings(200, 30_000, ShareAssignor.SIMPLE, _ -> TIMES),
                        new StreamsSettings(
                                Integer.MAX_VALUE,
                                _ ->
                                        new StreamsSettings.PerGroup(
                                                45_000,
                                                5_000,
                                                1_000,
                                                3_000,
                                                0,
                                                TaskAssignor.STICKY,
                                                List.of(),
                                                60_000,
                                                10_000),
                                null),
                        new CommittedOffsetSettings(4096, RETENTION_MS, 600_000));
        operation = GroupOperations.of(settings).of(Apis.OFFSET_COMMIT);
        var topics = new SingleTopic("orders", TOPIC, partitions);
        var dependencies = new ConsumerGroups.Dependencies(() -> topics, (_, _, _) -> {});
        var groups =
                new GroupCoordinatorShard(
                        settings,
                        new ShardContext(undo, 0, (_, _) -> {}, _ -> {}),
                        dependencies,
                        new UnusedShareStates(),
                        (_, _, _, _) -> {},
                        () -> "member",
                        (_, _) -> {});
        var limits = new ShardCore.Limits(BatchLimit.ofBytes(1_000_000), 5_000);
        shard = new ShardCore<>(groups, undo, new NoTimers(), GroupRecordCodec.INSTANCE, limits);
        shard.loaded(System.currentTimeMillis(), 0, 0);
        kafkaGroups = new KafkaGroups();
        for (int i = 0; i < GROUPS; i++) {
            requests[i] = request("consumers-of-orders-" + i);
            var writer = new MessageWriter(Unpooled.buffer());
            requests[i].write(writer, VERSION);
            var bytes = new ByteBufferAccessor(writer.buffer().nioBuffer());
            kafkaRequests[i] = new OffsetCommitRequestData(bytes, VERSION);
            // Kafka's broker fills in the topic name, as Odradek does.
            kafkaRequests[i].topics().getFirst().setName("orders");

            long before = endOffset;
            checkResponses(commit(requests[i], hole), kafkaGroups.commit(kafkaRequests[i], hole));
            check(endOffset == before + partitions, "a record is missing");
        }
    }

    private OffsetCommitRequest request(String group) {
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic().name("orders").topicId(TOPIC);
        for (int i = 0; i < partitions; i++) {
            topic.partitions()
                    .add(
                            new OffsetCommitRequest.OffsetCommitRequestPartition()
                                    .partitionIndex(i)
                                    .committedOffset(123_456_789)
                                    .committedLeaderEpoch(3)
                                    .committedMetadata(""));
        }
        var request = new OffsetCommitRequest().groupId(group).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        return request;
    }

    private void checkResponses(OffsetCommitResponse ours, OffsetCommitResponseData theirs) {
        var given = ours.topics().getFirst().partitions();
        check(given.size() == partitions, "partitions are missing from the response");
        check(
                given.stream().allMatch(each -> each.errorCode() == 0),
                "Odradek rejected the commit");
        var kafka = theirs.topics().getFirst().partitions();
        check(kafka.stream().allMatch(each -> each.errorCode() == 0), "Kafka rejected the commit");
    }

    @TearDown
    public void release() {
        kafkaGroups.close();
    }

    @Benchmark
    public OffsetCommitResponse odradek(Blackhole hole) {
        return commit(requests[nextGroup()], hole);
    }

    @Benchmark
    public OffsetCommitResponseData kafka(Blackhole hole) {
        return kafkaGroups.commit(kafkaRequests[nextGroup()], hole);
    }

    private int nextGroup() {
        next = (next + 1) & (GROUPS - 1);
        return next;
    }

    private OffsetCommitResponse commit(OffsetCommitRequest request, Blackhole hole) {
        long nowMs = System.currentTimeMillis();
        shard.execute(
                nowMs,
                (groups, result) -> operation.handle(groups, captured, request, captured, result));
        hole.consume(shard.pending());
        endOffset += shard.pending().size();
        shard.appended(nowMs, endOffset - 1);
        shard.committed(nowMs, endOffset);
        return captured.take();
    }

    /// The client context and the response, which must be complete once the records are committed.
    private static final class CapturedResponse
            implements ClientContext, ResponseFuture<OffsetCommitResponse> {
        private @Nullable OffsetCommitResponse given;

        @Override
        public void complete(OffsetCommitResponse response) {
            given = response;
        }

        @Override
        public void fail(ErrorCode error) {
            throw new IllegalStateException("the commit failed with " + error);
        }

        @Override
        public String clientId() {
            return "client";
        }

        @Override
        public String clientHost() {
            return "/127.0.0.1";
        }

        @Override
        public int apiVersion() {
            return VERSION;
        }

        OffsetCommitResponse take() {
            OffsetCommitResponse response = given;
            given = null;
            if (response == null) {
                throw new IllegalStateException("the commit has no response");
            }
            return response;
        }
    }

    /// Timers never expire during the measurement.
    private static final class NoTimers implements CoordinatorTimer {
        @Override
        public void schedule(TimerKey key, long delayMs) {}

        @Override
        public void cancel(TimerKey key) {}
    }
}
