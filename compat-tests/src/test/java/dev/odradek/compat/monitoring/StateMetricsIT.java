package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Recording;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import javax.management.Attribute;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Partitions, logs, topics and replication have the same MBeans as in Apache Kafka, with the same
/// values after the same workload.
class StateMetricsIT {
    private static final int RECORDS = 10;
    private static final String TOPIC = "orders";
    private static final String COMPACTED = "compacted";

    private static final List<String> PATTERNS =
            List.of(
                    "kafka.cluster:*",
                    "kafka.log:*",
                    "kafka.utils:*",
                    "kafka.server:type=ReplicaManager,*",
                    "kafka.server:type=BrokerTopicMetrics,*",
                    "kafka.server:type=ReplicaFetcherManager,*",
                    "kafka.server:type=ReplicaAlterLogDirsManager,*",
                    "kafka.server:type=Fetcher*,*",
                    "kafka.server:type=Delayed*,*",
                    "kafka.server:type=FetchSessionCache,*");

    private static final List<String> SHARE_PATTERNS =
            List.of(
                    "kafka.server:type=*Share*,*",
                    "kafka.server:type=BrokerTopicMetrics,name=*Share*,*");

    /// The MBeans that Odradek omits, with the reason.
    private static final Map<String, String> LEFT_OUT =
            Map.of(
                    "kafka.server:type=DelayedRemoteListOffsetsMetrics,name=ExpiresPerSec",
                    "it exists only on a broker with tiered storage",
                    "kafka.server:type=ShareGroupDLQManager-channel-metrics",
                    "the connections for dead-letter records have no metrics of their own");

    /// Patterns of the MBeans whose values may differ, with the reason.
    private static final Map<String, String> MAY_DIFFER =
            Map.of(
                    "topic=__cluster_metadata",
                    "each controller writes and rolls at its own times",
                    "name=TotalFetchRequestsPerSec",
                    "depends on timing",
                    "name=TotalProduceRequestsPerSec",
                    "producers retry while a new topic has no leader",
                    "name=LogFlushRateAndTimeMs",
                    "depends on the timing of flushes",
                    "name=time-since-last-run-ms",
                    "depends on timing",
                    "name=RetentionSizeInPercent",
                    "Kafka computes it every five minutes",
                    "name=max-clean-time-secs",
                    "Kafka's value is arbitrary before the first cleaning",
                    "type=Delayed(Share)?FetchMetrics",
                    "depends on timing",
                    "name=(TotalShare|FetchLock|.*TopicPartitions)",
                    "the number of share fetches depends on timing",
                    "delayedOperation=Fetch",
                    "Kafka purges completed operations only periodically");

    private static final Recording KAFKA = new Recording("state-mbeans");

    /// The content of an MBean.
    ///
    /// @param types the value type of each attribute
    /// @param value the value of a gauge, or the count of a meter
    private record Bean(Map<String, String> types, Object value) {}

    @Test
    void mbeansMatchKafkaAfterSameWorkload() throws Exception {
        KAFKA.assertMatchesOdradek(lines(beansAfterWork(Node.Kind.ODRADEK)));
    }

    @Tag("long")
    @Test
    void recordingMatchesKafka() throws Exception {
        Map<String, Bean> beans = beansAfterWork(Node.Kind.KAFKA);
        beans.keySet().removeAll(LEFT_OUT.keySet());

        KAFKA.assertMatchesKafka(lines(beans));
    }

    private static Map<String, Bean> beansAfterWork(Node.Kind kind) throws Exception {
        try (Node node = Node.create("state-metrics-" + kind, Map.of())) {
            work(node.format(Node.Kind.ODRADEK).start(kind));
            Map<String, Bean> beans = beans(node, PATTERNS);
            beans.putAll(beansOfShareGroup(node));
            node.stop();
            return beans;
        }
    }

    /// Each MBean with the types of its attributes and, unless that may differ, its value.
    private static List<String> lines(Map<String, Bean> beans) {
        var lines = new ArrayList<String>();
        beans.forEach((name, bean) ->
                lines.add(
                        name + (mayDiffer(name) ? "" : " = " + bean.value()) + " " + bean.types()));
        return lines;
    }

    private static boolean mayDiffer(String name) {
        return MAY_DIFFER.keySet().stream()
                .anyMatch(each -> Pattern.compile(each).matcher(name).find());
    }

    private static void work(Node node) throws Exception {
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(TOPIC, 2, (short) 1)
                                            .configs(Map.of("retention.bytes", "10000")),
                                    new NewTopic(COMPACTED, 1, (short) 1)
                                            .configs(Map.of("cleanup.policy", "compact")),
                                    new NewTopic("deleted", 1, (short) 1)))
                    .all()
                    .get();
            produce(node);
            admin.deleteTopics(List.of("deleted")).all().get();
        }
        consume(node);
    }

    private static void produce(Node node) throws Exception {
        var clients =
                Clients.of(node.bootstrap())
                        // One record per batch, so that both brokers receive the same number of
                        // bytes.
                        .with("batch.size", "0")
                        .with("enable.idempotence", "false");
        try (var producer = clients.textProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, "key", "value " + i)).get();
            }
            producer.send(new ProducerRecord<>("deleted", "key", "value")).get();
            try {
                producer.send(new ProducerRecord<>(COMPACTED, "without a key")).get();
                throw new AssertionError("The compacted topic accepted a record without a key");
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(InvalidRecordException.class);
            }
        }
    }

    private static void consume(Node node) {
        var partition = new TopicPartition(TOPIC, 0);
        try (var consumer = Clients.of(node.bootstrap()).textConsumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            Await.within(Duration.ofSeconds(30))
                    .repeatUntil(
                            "all records",
                            () -> consumer.position(partition) >= RECORDS,
                            () -> consumer.poll(Duration.ofMillis(100)));
        }
    }

    /// Returns the share group MBeans while a member is active that has released and then rejected
    /// one record, and accepted another.
    private static Map<String, Bean> beansOfShareGroup(Node node) throws Exception {
        String group = "queue, \"quoted\"";
        var clients =
                Clients.of(node.bootstrap())
                        .with("group.id", group)
                        .with("share.acknowledgement.mode", "explicit");
        try (Admin admin = clients.admin();
                var producer = clients.textProducer();
                var member = clients.textShareConsumer()) {
            var earliest =
                    new AlterConfigOp(
                            new ConfigEntry("share.auto.offset.reset", "earliest"),
                            AlterConfigOp.OpType.SET);
            var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(earliest))).all().get();
            producer.send(new ProducerRecord<>(COMPACTED, "a", "value")).get();
            producer.send(new ProducerRecord<>(COMPACTED, "b", "value")).get();
            member.subscribe(List.of(COMPACTED));
            var acknowledgements =
                    new ArrayDeque<>(
                            List.of(
                                    AcknowledgeType.RELEASE,
                                    AcknowledgeType.ACCEPT,
                                    AcknowledgeType.REJECT));
            Await.within(Duration.ofSeconds(60))
                    .repeatUntil(
                            "all deliveries",
                            acknowledgements::isEmpty,
                            () -> {
                                member.poll(Duration.ofMillis(100))
                                        .forEach(each ->
                                                member.acknowledge(
                                                        each, acknowledgements.remove()));
                                member.commitSync();
                            });
            return beans(node, SHARE_PATTERNS);
        }
    }

    @SuppressWarnings("BanJNDI") // the server is the one this test started
    private static Map<String, Bean> beans(Node node, List<String> patterns) throws Exception {
        VirtualMachine process = VirtualMachine.attach(Long.toString(node.process().pid()));
        String address = process.startLocalManagementAgent();
        process.detach();
        var found = new TreeMap<String, Bean>();
        try (var connector = JMXConnectorFactory.connect(new JMXServiceURL(address))) {
            MBeanServerConnection server = connector.getMBeanServerConnection();
            for (String pattern : patterns) {
                for (ObjectName name : server.queryNames(new ObjectName(pattern), null)) {
                    found.put(withoutFolder(name, node), bean(server, name));
                }
            }
        }
        return found;
    }

    private static String withoutFolder(ObjectName name, Node node) {
        return name.toString()
                .replaceAll(Pattern.quote(node.directory().toAbsolutePath().toString()), "");
    }

    /// Kafka's `uncleanable-bytes` is an Integer as long as it is 0, and a Long later.
    private static String type(Object value) {
        return value instanceof Integer ? "Long" : value.getClass().getSimpleName();
    }

    private static Bean bean(MBeanServerConnection server, ObjectName name) throws Exception {
        String[] attributes =
                List.of(server.getMBeanInfo(name).getAttributes()).stream()
                        .map(MBeanAttributeInfo::getName)
                        .toArray(String[]::new);
        var types = new TreeMap<String, String>();
        Object value = "";
        for (Attribute each : server.getAttributes(name, attributes).asList()) {
            types.put(each.getName(), type(each.getValue()));
            if (each.getName().equals("Value") || each.getName().equals("Count")) {
                value = each.getValue().toString();
            }
        }
        return new Bean(types, value);
    }
}
