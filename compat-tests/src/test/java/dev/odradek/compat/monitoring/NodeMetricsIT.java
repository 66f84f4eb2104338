package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Recording;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// After the same workload, a node has the same MBeans and attributes as Apache Kafka for requests,
/// connections, the controller, the quorum and the coordinators.
class NodeMetricsIT {
    private static final List<String> DOMAINS =
            List.of(
                    "kafka.network:*",
                    "kafka.server:type=socket-server-metrics,*",
                    "kafka.server:type=KafkaRequestHandlerPool,*",
                    "kafka.controller:*",
                    "kafka.coordinator.group:*",
                    "kafka.server:type=KafkaServer,*",
                    "kafka.server:type=ControllerServer,*",
                    "kafka.server:type=MetadataLoader,*",
                    "kafka.server:type=raft-metrics",
                    "kafka.server:type=SnapshotEmitter,*",
                    "kafka.server:type=BrokerMetadataListener,*",
                    "kafka.server:type=AssignmentsManager,*",
                    "kafka.server:type=raft-channel-metrics",
                    "kafka.server:type=heartbeat-metrics,*",
                    "kafka.server:type=alter-partition-metrics,*",
                    "kafka.server:type=forwarding-metrics,*",
                    "kafka.server:type=txn-marker-channel-metrics",
                    "kafka.server:type=AddPartitionsManager-channel-metrics",
                    "kafka.server:type=node-metrics,*",
                    "kafka.server:type=app-info*",
                    "kafka.server:type=broker-metadata-metrics",
                    "kafka.server:type=transaction-coordinator-metrics",
                    "kafka.server:type=group-coordinator-metrics,*",
                    "kafka.server:type=share-coordinator-metrics,*",
                    "kafka.server:type=kafka-metrics-count");

    /// The attributes that Odradek omits, by MBean pattern. They describe the threads of Kafka's
    /// internal clients, which Odradek does not have.
    private static final Map<String, String> LEFT_OUT =
            Map.of(
                    "type=(.*channel|heartbeat|alter-partition|forwarding)-metrics",
                    "(io|select|io-wait)-.*|.*authentication.*|request-size-max");

    /// Patterns of the MBeans that may differ from Kafka's, with the reason.
    private static final Map<String, String> ALLOWED =
            Map.of(
                    "name=(RequestsPerSec|ErrorsPerSec),request=(ControllerRegistration"
                            + "|BrokerRegistration|BrokerHeartbeat|AssignReplicasToDirs"
                            + "|AllocateProducerIds|CreateTopics|Fetch.*)",
                    "a broker calls a controller in its own process without a connection",
                    "name=(RequestsPerSec|ErrorsPerSec),request=(GetTelemetrySubscriptions|PushTelemetry)",
                    "Kafka accepts client metrics only if a plug-in receives them",
                    "request=ListGroups,",
                    "Odradek checks for unsupported groups at startup",
                    "clientSoftwareName=",
                    "Kafka keeps the metrics of disconnected clients",
                    "error=(?!NONE)",
                    "whether a coordinator is ready at the first request depends on timing",
                    "name=(RequestsPerSec|ErrorsPerSec),request=(ApiVersions|Metadata"
                            + "|DescribeCluster|FindCoordinator)",
                    "the number and versions of these requests depend on timing");

    private static final Recording KAFKA = new Recording("node-mbeans");

    @Test
    void mbeansMatchKafka() throws Exception {
        KAFKA.assertMatchesOdradek(lines(beansAfterWorkload(Node.Kind.ODRADEK)));
    }

    @Tag("long")
    @Test
    void recordingMatchesKafka() throws Exception {
        Map<String, Set<String>> beans = beansAfterWorkload(Node.Kind.KAFKA);
        LEFT_OUT.forEach((names, attributes) ->
                beans.forEach((name, each) -> {
                    if (Pattern.compile(names).matcher(name).find()) {
                        each.removeIf(attribute -> attribute.matches(attributes));
                    }
                }));

        KAFKA.assertMatchesKafka(lines(beans));
    }

    /// Each MBean with its attributes, except those that may differ.
    private static List<String> lines(Map<String, Set<String>> beans) {
        return MetricLines.mergeApis(
                beans.entrySet().stream()
                        .filter(bean -> !mayDiffer(bean.getKey()))
                        .map(bean -> bean.getKey() + " " + bean.getValue())
                        .toList());
    }

    private static boolean mayDiffer(String name) {
        return ALLOWED.keySet().stream()
                .anyMatch(each -> Pattern.compile(each).matcher(name).find());
    }

    /// Runs the workload on a new node and returns the attributes of each MBean.
    @SuppressWarnings("BanJNDI") // the server is the one this test started
    private static Map<String, Set<String>> beansAfterWorkload(Node.Kind kind) throws Exception {
        try (Node node = Node.create("node-metrics-" + kind, Map.of())) {
            node.format(kind).start(kind);
            work(node.bootstrap());
            VirtualMachine process = VirtualMachine.attach(Long.toString(node.process().pid()));
            String address = process.startLocalManagementAgent();
            process.detach();
            try (var connector = JMXConnectorFactory.connect(new JMXServiceURL(address))) {
                MBeanServerConnection server = connector.getMBeanServerConnection();
                var quorum = new ObjectName("kafka.server:type=raft-metrics");
                assertThat(((Number) server.getAttribute(quorum, "current-vote")).intValue())
                        .isEqualTo(
                                ((Number) server.getAttribute(quorum, "current-leader"))
                                        .intValue());
                return beans(server);
            }
        }
    }

    private static Map<String, Set<String>> beans(MBeanServerConnection server) throws Exception {
        var beans = new TreeMap<String, Set<String>>();
        for (String domain : DOMAINS) {
            for (ObjectName name : server.queryNames(new ObjectName(domain), null)) {
                String[] attributes =
                        Arrays.stream(server.getMBeanInfo(name).getAttributes())
                                .map(MBeanAttributeInfo::getName)
                                .toArray(String[]::new);
                assertThat(server.getAttributes(name, attributes))
                        .as(name.toString())
                        .hasSameSizeAs(attributes);
                String any = name.toString().replaceAll("rocessor=\\d+", "rocessor=N");
                beans.computeIfAbsent(any, _ -> new TreeSet<>()).addAll(List.of(attributes));
            }
        }
        return beans;
    }

    private static void work(String bootstrap) throws Exception {
        var clients = Clients.of(bootstrap);
        try (Admin admin = clients.admin()) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        }
        try (var producer = clients.textProducer()) {
            producer.send(new ProducerRecord<>("t", "k", "v")).get();
        }
        try (var consumer = clients.textConsumer()) {
            var partition = new TopicPartition("t", 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            assertThat(consumer.poll(Duration.ofSeconds(30)).count()).isEqualTo(1);
        }
    }
}
