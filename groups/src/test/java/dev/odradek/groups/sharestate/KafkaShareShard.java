package dev.odradek.groups.sharestate;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.timeline.SnapshotRegistry;

/// One shard of Kafka's share coordinator, with the clock and topics of a scenario.
final class KafkaShareShard {
    private static final TopicPartition PARTITION = new TopicPartition("__share_group_state", 0);

    /// A strong reference, because the level of an unreferenced logger is lost.
    private static final Logger LOG = Logger.getLogger("org.apache.kafka");

    static {
        LOG.setLevel(Level.OFF);
    }

    private final ShareScenario scenario;
    private final ShareCoordinatorRecordSerde codec = new ShareCoordinatorRecordSerde();
    private final ShareCoordinatorShard shard;

    KafkaShareShard(ShareScenario scenario, Map<String, String> settings) {
        this.scenario = scenario;
        var config =
                new ShareCoordinatorConfig(
                        new AbstractConfig(ShareCoordinatorConfig.CONFIG_DEF, settings, false));
        var logContext = new LogContext();
        shard =
                new ShareCoordinatorShard.Builder(config)
                        .withLogContext(logContext)
                        .withSnapshotRegistry(new SnapshotRegistry(logContext))
                        .withTime(new Clock())
                        .withCoordinatorMetrics(new ShareCoordinatorMetrics(new Metrics()))
                        .withTopicPartition(PARTITION)
                        .build();
        shard.onLoaded(new Image(scenario.topics().view()));
    }

    /// Runs an operation on the shard with the scenario's current topics.
    ///
    /// @return the records that the operation produced
    <R> List<EncodedRecord> decide(
            Function<ShareCoordinatorShard, CoordinatorResult<R, CoordinatorRecord>> decision,
            Consumer<R> onResponse) {
        shard.onMetadataUpdate(null, new Image(scenario.topics().view()));
        CoordinatorResult<R, CoordinatorRecord> result = decision.apply(shard);
        onResponse.accept(result.response());
        return result.records().stream()
                .map(record ->
                        new EncodedRecord(codec.serializeKey(record), codec.serializeValue(record)))
                .toList();
    }

    /// Replays the log from the given offset.
    void replay(List<EncodedRecord> log, int from) {
        for (int offset = from; offset < log.size(); offset++) {
            byte[] value = log.get(offset).value();
            shard.replay(
                    offset,
                    -1,
                    (short) -1,
                    codec.deserialize(
                            ByteBuffer.wrap(log.get(offset).key()),
                            value == null ? null : ByteBuffer.wrap(value)));
        }
    }

    /// Returns the offset below which all records are redundant.
    OptionalLong lastRedundantOffset() {
        Optional<Long> offset = shard.lastRedundantOffset().response();
        return offset.isPresent() ? OptionalLong.of(offset.get()) : OptionalLong.empty();
    }

    /// Converts an Odradek message to Kafka's class.
    static <M> M toKafka(Message message, Function<Readable, M> read) {
        var writer = new MessageWriter(Unpooled.buffer());
        message.write(writer, message.highestVersion());
        return read.apply(new ByteBufferAccessor(writer.buffer().nioBuffer()));
    }

    /// Converts a Kafka message to Odradek's class.
    static <M> M fromKafka(
            org.apache.kafka.common.protocol.Message message, Function<MessageReader, M> read) {
        return read.apply(
                new MessageReader(
                        Unpooled.wrappedBuffer(
                                MessageUtil.toByteBufferAccessor(
                                                message, message.highestSupportedVersion())
                                        .buffer())));
    }

    static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    private final class Clock implements Time {
        @Override
        public long milliseconds() {
            return scenario.nowMs();
        }

        @Override
        public long nanoseconds() {
            return scenario.nowMs() * 1_000_000;
        }

        @Override
        public void sleep(long ms) {
            throw new AssertionError("The coordinator must not sleep");
        }

        @Override
        public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
            throw new AssertionError("The coordinator must not wait");
        }
    }

    private record Topic(String name, org.apache.kafka.common.Uuid id, int partitionCount)
            implements CoordinatorMetadataImage.TopicMetadata {
        @Override
        public List<String> partitionRacks(int partition) {
            return List.of();
        }
    }

    /// Share coordinators look up topics only by ID.
    private record Image(TopicsView view) implements CoordinatorMetadataImage {
        @Override
        public Set<org.apache.kafka.common.Uuid> topicIds() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<String> topicNames() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(org.apache.kafka.common.Uuid id) {
            var ours = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
            return Optional.ofNullable(view.nameOf(ours))
                    .map(name -> new Topic(name, id, view.partitionCount(ours)));
        }

        @Override
        public CoordinatorMetadataDelta emptyDelta() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long version() {
            return view.version();
        }

        @Override
        public boolean isEmpty() {
            return view.names().isEmpty();
        }
    }
}
