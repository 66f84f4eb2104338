package dev.odradek.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.Attribute;
import javax.management.AttributeNotFoundException;
import javax.management.InstanceNotFoundException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NodeMBeansTest {
    private static final String BUILDER = "javax.management.builder.initial";
    private static final String OFFLINE = "kafka.log:type=LogManager,name=OfflineLogDirectoryCount";
    private static final String SIZES = "kafka.log:type=Log,name=Size,topic=*,partition=*";
    private static final String ODD_TOPIC = "b:\"*\n";

    /// Log size by topic. Each topic has one partition.
    private final Map<String, Long> sizes = new HashMap<>(Map.of("a", 1L, ODD_TOPIC, 2L));

    private final Metrics metrics = new Metrics();
    private int enumerations;

    /// Restores the state of a process in which no MBean server has been created yet.
    @BeforeEach
    @AfterEach
    void resetMBeanServers() {
        System.clearProperty(BUILDER);
        MBeanServerFactory.findMBeanServer(null).forEach(MBeanServerFactory::releaseMBeanServer);
    }

    private MBeanServer server() {
        metrics.gauge(OFFLINE, () -> 7);
        metrics.addAll(
                SIZES,
                visitor -> {
                    enumerations++;
                    sizes.forEach((topic, size) ->
                            visitor.metric(new Metric.Gauge(() -> size), topic, "0"));
                });
        NodeMBeans.publish(metrics);
        return MBeanServerFactory.newMBeanServer();
    }

    private static ObjectName name(String topic) throws MalformedObjectNameException {
        String written = topic.equals(ODD_TOPIC) ? ObjectName.quote(topic) : topic;
        return new ObjectName("kafka.log:type=Log,name=Size,partition=0,topic=" + written);
    }

    @Test
    void serverCreatedByAgentBeforeMainExposesMetrics() throws Exception {
        System.setProperty(BUILDER, NodeMBeans.class.getName());
        MBeanServer early = MBeanServerFactory.createMBeanServer();

        server();

        assertThat(early.getAttribute(new ObjectName(OFFLINE), "Value")).isEqualTo(7);
    }

    @Test
    void mbeansReflectCurrentMetrics() throws Exception {
        MBeanServer server = server();
        int before = server.getMBeanCount();

        assertThat(server.queryNames(new ObjectName("kafka.log:type=Log,*"), null))
                .containsExactlyInAnyOrder(name("a"), name(ODD_TOPIC));
        assertThat(server.getAttribute(name(ODD_TOPIC), "Value")).isEqualTo(2L);
        sizes.remove("a");

        assertThat(server.isRegistered(name("a"))).isFalse();
        assertThat(server.queryMBeans(new ObjectName("kafka.log:*"), null)).hasSize(2);
        assertThat(server.getMBeanCount()).isEqualTo(before - 1);
        assertThatThrownBy(() -> server.getMBeanInfo(name("a")))
                .isInstanceOf(InstanceNotFoundException.class);
    }

    @Test
    void keyOrderMatchesKafka() throws Exception {
        assertThat(server().queryNames(new ObjectName("kafka.log:name=Size,topic=a,*"), null))
                .extracting(ObjectName::toString)
                .containsExactly("kafka.log:type=Log,name=Size,topic=a,partition=0");
    }

    @Test
    void queryForOneTypeDoesNotEnumerateOthers() throws Exception {
        assertThat(server().queryNames(new ObjectName("kafka.log:type=LogManager,*"), null))
                .hasSize(1);
        assertThat(enumerations).isZero();
    }

    @Test
    void queryExpressionsSeeAttributeValues() throws Exception {
        var large = Query.gt(Query.attr("Value"), Query.value(1));

        assertThat(server().queryNames(new ObjectName("kafka.log:type=Log,*"), large)).hasSize(1);
    }

    @Test
    void mbeanIsReadOnlyAndRejectsUnknownAttributes() throws Exception {
        MBeanServer server = server();
        var bean = new ObjectName(OFFLINE);

        assertThat(server.getMBeanInfo(bean).getAttributes())
                .singleElement()
                .satisfies(attribute -> {
                    assertThat(attribute.getName()).isEqualTo("Value");
                    assertThat(attribute.isWritable()).isFalse();
                });
        assertThat(server.getAttributes(bean, new String[] {"Value", "Count"}))
                .isEqualTo(List.of(new Attribute("Value", 7)));
        assertThatThrownBy(() -> server.getAttribute(bean, "Count"))
                .isInstanceOf(AttributeNotFoundException.class)
                .hasMessageContaining(
                        "OfflineLogDirectoryCount has no attribute Count; its attributes are"
                                + " [Value]");
        assertThatThrownBy(() -> server.unregisterMBean(bean))
                .isInstanceOf(InstanceNotFoundException.class);
    }

    @Test
    void exposesForeignMBeansAlongsideMetrics() throws Exception {
        MBeanServer server = server();
        var own = new ObjectName("test:type=Own");

        server.registerMBean(new javax.management.timer.Timer(), own);

        assertThat(server.getAttribute(own, "Active")).isEqualTo(false);
        assertThat(server.getDomains()).contains("test", "kafka.log", "JMImplementation");
        assertThat(server.queryNames(null, null)).contains(own, new ObjectName(OFFLINE), name("a"));
    }
}
