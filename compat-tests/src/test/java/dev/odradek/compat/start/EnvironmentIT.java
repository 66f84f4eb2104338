package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.management.MBeanServerConnection;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The environment variables of Kafka's scripts and `--override` take effect.
class EnvironmentIT {
    @Test
    @SuppressWarnings("BanJNDI") // the server is the one this test started
    void kafkaVariablesReachTheJvm() throws IOException {
        int jmxPort = Ports.free();
        try (Node node = Node.create("environment", Map.of())) {
            Path logs = node.directory().resolve("logs of: node 1");
            node.format(Node.Kind.ODRADEK);
            node.environment("KAFKA_HEAP_OPTS", "-Xms80m -Xmx320m")
                    .environment("KAFKA_OPTS", "-Dodradek.test.first=1 -Dodradek.test.second=2")
                    .environment("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:+UseParallelGC")
                    .environment("KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile=file:none.yaml")
                    .environment("JMX_PORT", Integer.toString(jmxPort))
                    .environment("LOG_DIR", logs.toString())
                    .environment("EXTRA_ARGS", "-name kafkaServer -loggc")
                    .start(Node.Kind.ODRADEK);

            RuntimeMXBean process;
            try (var connector = JMXConnectorFactory.connect(jmx(jmxPort))) {
                process =
                        ManagementFactory.newPlatformMXBeanProxy(
                                connector.getMBeanServerConnection(),
                                ManagementFactory.RUNTIME_MXBEAN_NAME,
                                RuntimeMXBean.class);
                assertThat(process.getPid()).isEqualTo(node.process().pid());
                assertThat(process.getInputArguments())
                        .contains("-Xms80m", "-Xmx320m", "-XX:+UseParallelGC")
                        .contains("-Dodradek.test.first=1", "-Dodradek.test.second=2")
                        .contains("-Dlog4j2.configurationFile=file:none.yaml")
                        .contains("-Dkafka.logs.dir=" + logs)
                        .doesNotContain("-XX:+UseSerialGC", "-Xmx512m");
                assertThat(kafkaBeans(connector.getMBeanServerConnection())).isNotEmpty();
            }
            assertThat(logs.resolve("kafkaServer-gc.log")).content().contains("Using Parallel");
            assertThat(node.process().err()).isEmpty();
            node.stop();
        }
    }

    @Tag("long")
    @Test
    @SuppressWarnings("BanJNDI") // the server is the one this test started
    void exposesMBeansToClientThatAttachesLater() throws Exception {
        try (Node node = Node.create("attached", Map.of())) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            // Attach as jcmd, jconsole and monitoring agents do.
            VirtualMachine process = VirtualMachine.attach(Long.toString(node.process().pid()));
            String address = process.startLocalManagementAgent();
            process.detach();
            try (var connector = JMXConnectorFactory.connect(new JMXServiceURL(address))) {
                var server = connector.getMBeanServerConnection();
                assertThat(kafkaBeans(server))
                        .isNotEmpty()
                        .allSatisfy(name -> {
                            String attribute =
                                    server.getMBeanInfo(name).getAttributes()[0].getName();
                            assertThat(server.getAttribute(name, attribute)).isNotNull();
                        });
            }
            node.stop();
        }
    }

    /// A monitoring agent gets the MBean server before the node's `main` runs.
    @Tag("long")
    @Test
    @SuppressWarnings("BanJNDI") // the server is the one this test started
    void exposesMBeansWithCommandLineAgent() throws Exception {
        try (Node node = Node.create("agent", Map.of())) {
            Path agent = EarlyAgent.jar(node.directory().resolve("agent.jar"));
            node.format(Node.Kind.ODRADEK)
                    .environment("KAFKA_OPTS", "-javaagent:" + agent)
                    .start(Node.Kind.ODRADEK);

            VirtualMachine process = VirtualMachine.attach(Long.toString(node.process().pid()));
            String agentRan = process.getSystemProperties().getProperty(EarlyAgent.RAN_PROPERTY);
            String address = process.startLocalManagementAgent();
            process.detach();

            assertThat(agentRan).isEqualTo("true");
            try (var connector = JMXConnectorFactory.connect(new JMXServiceURL(address))) {
                assertThat(kafkaBeans(connector.getMBeanServerConnection())).isNotEmpty();
            }
            node.stop();
        }
    }

    /// A running node already uses the JMX port, the agent's port and the GC log.
    @Test
    void storageToolIgnoresJmxPortAgentsAndGcLogOfNode() throws IOException {
        try (Node node = Node.create("tool-beside-node", Map.of());
                var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path log = node.directory().resolve("gc.log");
            node.environment("JMX_PORT", Integer.toString(taken.getLocalPort()))
                    .environment("KAFKA_GC_LOG_OPTS", "-Xlog:gc*:file=" + log)
                    .environment("KAFKA_OPTS", "-javaagent:/not/there.jar -Dodradek.test=1");

            node.format(Node.Kind.ODRADEK);

            assertThat(node.dataDirectory().resolve("meta.properties")).exists();
            assertThat(log).doesNotExist();
        }
    }

    /// Includes options that are passed in an unusual variable.
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"kafka-server-start.sh --version", "kafka-storage.sh random-uuid"})
    void informationalCommandsDoNotUsePortsOrLogsOfRunningNode(String command) throws IOException {
        Path directory = Home.work().resolve("prints-beside-node");
        Folders.deleteTree(directory);
        Files.createDirectories(directory);
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            String debugger = "transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + port;
            for (Map<String, String> environment :
                    List.of(
                            Map.of("JMX_PORT", port),
                            Map.of("KAFKA_DEBUG", "y", "JAVA_DEBUG_PORT", "127.0.0.1:" + port),
                            Map.of("KAFKA_OPTS", "-Xrunjdwp:" + debugger),
                            Map.of(
                                    "KAFKA_JVM_PERFORMANCE_OPTS",
                                    "-XX:+UseSerialGC -agentlib:jdwp=" + debugger),
                            Map.of(
                                    "EXTRA_ARGS",
                                    "-name kafkaServer -loggc",
                                    "LOG_DIR",
                                    directory.resolve("logs").toString()))) {
                Child.Ended ended =
                        Child.run(
                                directory,
                                environment,
                                List.of("bash", "-c", Home.checkout() + "/bin/" + command));

                assertThat(ended.lines()).as(environment.toString()).hasSize(1);
                assertThat(ended.status()).as(environment.toString()).isZero();
            }
        }
        assertThat(directory.resolve("logs")).doesNotExist();
    }

    @Tag("long")
    @Test
    void overridesTakePrecedenceOverFile() throws Exception {
        try (Node node = Node.create("overrides", Map.of("num.partitions", "3"))) {
            node.format(Node.Kind.ODRADEK);
            List<String> command =
                    List.of(
                            Home.checkout().resolve("bin/kafka-server-start.sh").toString(),
                            node.propertiesFile().toString(),
                            "--override",
                            "num.partitions=5",
                            "--override=log.retention.ms=7200000");
            try (Child child = Child.start(node.directory(), "overridden", Map.of(), command)) {
                child.awaitOutput(
                        "ready",
                        out -> out.contains("Kafka Server started"),
                        Duration.ofSeconds(60));
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
                try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                    var config =
                            Objects.requireNonNull(
                                    admin.describeConfigs(List.of(broker)).all().get().get(broker));
                    assertThat(config.get("num.partitions").value()).isEqualTo("5");
                    assertThat(config.get("log.retention.ms").value()).isEqualTo("7200000");
                }
                assertThat(child.terminate(Duration.ofSeconds(30))).isEqualTo(143);
            }
        }
    }

    private static Set<ObjectName> kafkaBeans(MBeanServerConnection server) throws IOException {
        try {
            return server.queryNames(new ObjectName("kafka.*:*"), null);
        } catch (MalformedObjectNameException e) {
            throw new AssertionError(e);
        }
    }

    private static JMXServiceURL jmx(int port) throws IOException {
        return new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi");
    }
}
