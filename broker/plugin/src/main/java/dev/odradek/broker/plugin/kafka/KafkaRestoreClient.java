package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.wire.codec.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Implements [RestoreClient] with Kafka's admin client, consumer and producer.
final class KafkaRestoreClient extends KafkaClusterClient implements RestoreClient {
    private static final String CLIENT_ID = "odradek-restore";
    private static final int END_OFFSETS_TIMEOUT_MS = 3_000;
    private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(15);

    KafkaRestoreClient(Map<String, String> settings) {
        super(
                settings,
                CLIENT_ID,
                "the permissions that docs/reference/restore.md or orphans.md lists");
    }

    @Override
    public Map<String, Uuid> topicIds() {
        var ids = new TreeMap<String, Uuid>();
        get(admin.listTopics(new ListTopicsOptions().listInternal(true)).listings())
                .forEach(topic -> ids.put(topic.name(), Uuid.parse(topic.topicId().toString())));
        return ids;
    }

    @Override
    public Map<String, String> brokerSettings(int broker) {
        return describe(ConfigResource.Type.BROKER, broker);
    }

    @Override
    public Set<String> loggers(int broker) {
        return describe(ConfigResource.Type.BROKER_LOGGER, broker).keySet();
    }

    private Map<String, String> describe(ConfigResource.Type type, int broker) {
        var resource = new ConfigResource(type, Integer.toString(broker));
        Config config = get(admin.describeConfigs(List.of(resource)).all()).get(resource);
        return values(Objects.requireNonNull(config), _ -> true);
    }

    @Override
    public void createTopic(
            String name,
            int partitions,
            short replicationFactor,
            Map<String, String> configs,
            boolean validateOnly) {
        var topic =
                new NewTopic(name, Optional.of(partitions), Optional.of(replicationFactor))
                        .configs(configs);
        get(
                admin.createTopics(
                                List.of(topic),
                                new CreateTopicsOptions().validateOnly(validateOnly))
                        .all());
    }

    @Override
    public void setTopicConfig(String topic, String name, @Nullable String value) {
        var change =
                new AlterConfigOp(
                        new ConfigEntry(name, value),
                        value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        get(
                admin.incrementalAlterConfigs(
                                Map.of(
                                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                        List.of(change)))
                        .all());
    }

    @Override
    public void write(String topic, Stream<Value> values) {
        var all =
                settingsWith(
                        Map.of(
                                ProducerConfig.ACKS_CONFIG,
                                "all",
                                ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                                true));
        var firstFailure = new AtomicReference<@Nullable Exception>();
        try (var producer =
                Plugin.withPluginClassLoader(() ->
                        new KafkaProducer<>(
                                all, new ByteArraySerializer(), new ByteArraySerializer()))) {
            values.takeWhile(_ -> firstFailure.get() == null)
                    .forEach(value -> {
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                topic, value.partition(), null, value.bytes()),
                                        (_, failure) -> firstFailure.compareAndSet(null, failure));
                    });
        } catch (KafkaException e) {
            firstFailure.compareAndSet(null, e);
        }
        Exception failure = firstFailure.get();
        if (failure != null) {
            throw failure(failure);
        }
    }

    @Override
    public Map<Integer, Long> endOffsets(String topic, Set<Integer> partitions) {
        List<TopicPartition> named = named(topic, partitions);
        var result =
                admin.listOffsets(
                        named.stream()
                                .collect(
                                        Collectors.toMap(
                                                partition -> partition, _ -> OffsetSpec.latest())),
                        new ListOffsetsOptions().timeoutMs(END_OFFSETS_TIMEOUT_MS));
        var offsets = new TreeMap<Integer, Long>();
        for (TopicPartition partition : named) {
            try {
                offsets.put(
                        partition.partition(),
                        result.partitionResult(partition)
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join()
                                .offset());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof RetriableException)) {
                    throw failure(e);
                }
            }
        }
        return offsets;
    }

    @Override
    public void deleteRecordsBefore(String topic, int partition, long offset) {
        var named = new TopicPartition(topic, partition);
        if (offset(named, OffsetSpec.earliest()) < offset) {
            get(admin.deleteRecords(Map.of(named, RecordsToDelete.beforeOffset(offset))).all());
        }
    }

    @Override
    public Map<Integer, List<ProducerState>> openTransactions(String topic) {
        List<TopicPartition> partitions =
                partitionsOf(topic).stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList();
        var open = new TreeMap<Integer, List<ProducerState>>();
        for (var described : get(admin.describeProducers(partitions).all()).entrySet()) {
            for (var each : described.getValue().activeProducers()) {
                each.currentTransactionStartOffset()
                        .ifPresent(offset ->
                                open.computeIfAbsent(
                                                described.getKey().partition(),
                                                _ -> new ArrayList<>())
                                        .add(
                                                new ProducerState(
                                                        each.producerId(),
                                                        (short) each.producerEpoch(),
                                                        each.coordinatorEpoch().orElse(-1),
                                                        offset)));
            }
        }
        return open;
    }

    @Override
    public PeerAddress leader(String topic, int partition) {
        return partitionsOf(topic).stream()
                .filter(each -> each.partition() == partition && each.leader() != null)
                .map(each -> new PeerAddress(each.leader().host(), each.leader().port()))
                .findFirst()
                .orElseThrow(() ->
                        new RequestFailedException("partition " + partition + " has no leader"));
    }

    private List<TopicPartitionInfo> partitionsOf(String topic) {
        return Objects.requireNonNull(
                        get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic))
                .partitions();
    }

    @Override
    public LeaderLog leaderLog(String topic, int partition, Set<Integer> epochs) {
        var named = new TopicPartition(topic, partition);
        try (var consumer = newConsumer("none")) {
            consumer.assign(List.of(named));
            // This also finds the leader, without which the consumer would not validate a position.
            long endOffset = Objects.requireNonNull(consumer.endOffsets(List.of(named)).get(named));
            var ends = new TreeMap<Integer, Long>();
            epochs.forEach(epoch -> ends.put(epoch, endOfEpoch(consumer, named, epoch)));
            return new LeaderLog(
                    offset(named, OffsetSpec.earliest()),
                    offset(named, OffsetSpec.earliestLocal()),
                    endOffset,
                    ends);
        } catch (KafkaException e) {
            throw failure(e);
        }
    }

    private long offset(TopicPartition partition, OffsetSpec spec) {
        return get(admin.listOffsets(Map.of(partition, spec)).partitionResult(partition)).offset();
    }

    /// Kafka's clients send OffsetForLeaderEpoch only to validate a position (KIP-320). One that is
    /// beyond the end of its epoch is reported as truncated to that end.
    private static long endOfEpoch(
            KafkaConsumer<?, ?> consumer, TopicPartition partition, int epoch) {
        consumer.seek(partition, new OffsetAndMetadata(Long.MAX_VALUE, Optional.of(epoch), ""));
        try {
            var _ = consumer.position(partition, VALIDATION_TIMEOUT);
        } catch (LogTruncationException e) {
            OffsetAndMetadata end = e.divergentOffsets().get(partition);
            if (end != null) {
                return end.offset();
            }
        }
        throw new RequestFailedException("the leader did not report the end of epoch " + epoch);
    }
}
