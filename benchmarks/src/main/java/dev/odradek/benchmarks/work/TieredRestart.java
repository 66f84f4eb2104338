package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/// Measures a restart with many remote segments, until a consumer receives a remote record.
///
/// Most segments exist only as metadata, one for each of the first offsets of a partition. The
/// broker copies the records behind them itself, and the consumer reads those.
public record TieredRestart(String name, Producers writers, int segments) implements Stage {
    private static final String METADATA_TOPIC = "__remote_log_metadata";
    private static final int PARTITIONS = 10;
    private static final Map<String, String> SETTINGS =
            Map.of("log.segment.bytes", Integer.toString(1 << 20));
    private static final int BYTES_PER_SEGMENT = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        int perPartition = (int) pace.scaled(segments, 10_000) / PARTITIONS;
        try (var tiered = TieredNode.start(peer, SETTINGS)) {
            Node node = tiered.node();
            Topic topic;
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                topic = broker.create("history", PARTITIONS);
                var _ =
                        TopicFiller.fill(
                                broker,
                                topic,
                                writers,
                                (long) PARTITIONS * perPartition * BYTES_PER_SEGMENT);
                broker.configure(
                        topic,
                        Map.of("remote.storage.enable", "true", "remote.log.copy.disable", "true"));
                recordSegments(node, topic, perPartition);
            }
            // A new leader resumes copying behind the recorded segments.
            node.stop().start(peer.kind());
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                broker.configure(topic, TieredNode.REMOTE_ONLY);
                TieredNode.awaitRemoteOnly(broker, topic);
            }
            node.stop();
            restart(
                    peer,
                    round,
                    pace,
                    findings,
                    node,
                    new TopicPartition(topic.name(), 0),
                    perPartition);
        }
    }

    private static void recordSegments(Node node, Topic topic, int perPartition) {
        var topicId = new Uuid(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
        var serde = new RemoteLogMetadataSerde();
        long nowMs = System.currentTimeMillis();
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "max.in.flight.requests.per.connection",
                        1);
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var partitioner =
                    new RemoteLogMetadataTopicPartitioner(
                            producer.partitionsFor(METADATA_TOPIC).size());
            for (long offset = 0; offset < perPartition; offset++) {
                for (int index = 0; index < PARTITIONS; index++) {
                    var partition = new TopicIdPartition(topicId, index, topic.name());
                    var id = new RemoteLogSegmentId(partition, Uuid.randomUuid());
                    var started =
                            new RemoteLogSegmentMetadata(
                                    id,
                                    offset,
                                    offset,
                                    nowMs,
                                    1,
                                    nowMs,
                                    BYTES_PER_SEGMENT,
                                    Map.of(0, offset),
                                    true);
                    var finished =
                            new RemoteLogSegmentMetadataUpdate(
                                    id,
                                    nowMs,
                                    Optional.empty(),
                                    RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                                    1);
                    for (byte[] value :
                            List.of(serde.serialize(started), serde.serialize(finished))) {
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                METADATA_TOPIC,
                                                partitioner.metadataPartition(partition),
                                                null,
                                                value));
                    }
                }
            }
        }
    }

    private void restart(
            Peer peer,
            int round,
            Pace pace,
            Findings findings,
            Node node,
            TopicPartition partition,
            long offset)
            throws MeasurementRejectedException {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers", node.bootstrap(),
                        "auto.offset.reset", "none",
                        "reconnect.backoff.ms", 20,
                        "reconnect.backoff.max.ms", 20,
                        "retry.backoff.ms", 20,
                        "retry.backoff.max.ms", 20);
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            long start = System.nanoTime();
            Child process = node.launch(peer.kind());
            if (consumer.poll(TIMEOUT).isEmpty()) {
                throw new MeasurementRejectedException(
                        "no remote record arrived\n" + process.printed());
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            double cpuSeconds = new BrokerProcess(process.pid()).withChildrenSeconds();
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                broker.recordFigure(
                        name,
                        "wall",
                        "restart to the first remote record",
                        FigureUnit.SECONDS,
                        seconds);
                broker.recordFigure(
                        name, "cpu", "CPU during the restart", FigureUnit.CPU_SECONDS, cpuSeconds);
            }
        }
    }
}
