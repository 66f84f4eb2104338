package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node writes its logs to the same files as Kafka.
class LogFilesIT {
    private static final String YAML =
            """
            Configuration:
              Appenders:
                Console: {name: out, PatternLayout: {pattern: "MINE %m%n"}}
                File:
                  - {name: all, fileName: "${sys:kafka.logs.dir}/all.log", PatternLayout: {pattern: "%p|%m%n"}}
                  - {name: controller, fileName: "${sys:kafka.logs.dir}/mine.log", PatternLayout: {pattern: "%p|%m%n"}}
              Loggers:
                Root: {level: WARN, AppenderRef: [{ref: out}, {ref: all}]}
                Logger:
                  - {name: kafka, level: INFO}
                  - {name: org.apache.kafka.controller, level: INFO, additivity: false, AppenderRef: {ref: controller}}
                  - {name: kafka.server.NoSuch, level: INFO}
            """;

    private static final String LOG4J_1 =
            """
            log4j.rootLogger=WARN, out, all
            log4j.appender.out=org.apache.log4j.ConsoleAppender
            log4j.appender.out.layout=org.apache.log4j.PatternLayout
            log4j.appender.out.layout.ConversionPattern=MINE %m%n
            log4j.appender.all=org.apache.log4j.DailyRollingFileAppender
            log4j.appender.all.DatePattern='.'yyyy-MM-dd-HH
            log4j.appender.all.File=${kafka.logs.dir}/all.log
            log4j.appender.all.layout=org.apache.log4j.PatternLayout
            log4j.appender.all.layout.ConversionPattern=%p|%m%n
            log4j.appender.controller=org.apache.log4j.FileAppender
            log4j.appender.controller.File=${kafka.logs.dir}/mine.log
            log4j.appender.controller.layout=org.apache.log4j.PatternLayout
            log4j.appender.controller.layout.ConversionPattern=%p|%m%n
            log4j.logger.kafka=INFO
            log4j.logger.org.apache.kafka.controller=INFO, controller
            log4j.additivity.org.apache.kafka.controller=false
            log4j.logger.kafka.server.NoSuch=INFO
            """;

    @Test
    void writesKafkaLogFilesAndStandardOutput() throws Exception {
        try (Node node = Node.create("log-files", Map.of())) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            try (Admin admin = admin(node)) {
                admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
                setLevel(admin, "kafka.controller", "DEBUG");
            }
            node.stop();

            Path logs = node.logs();
            assertThat(logs.resolve("server.log"))
                    .content()
                    .contains("Kafka Server started", "Created topic orders with 2 partitions")
                    .contains(
                            "Awaiting socket connections on " + node.bootstrap() + ".",
                            "[BrokerServer id=1] Transition from STARTING to STARTED",
                            "Kafka startTimeMs: ",
                            "[KafkaRaftServer nodeId=1] Kafka Server started (kafka.server.KafkaRaftServer)")
                    .endsWith("INFO Stopped (dev.odradek.broker.Main)\n");
            assertThat(logs.resolve("controller.log")).content().contains("Unfenced broker 1");
            assertThat(logs)
                    .isDirectoryContaining("glob:**/state-change.log")
                    .isDirectoryContaining("glob:**/log-cleaner.log")
                    .isDirectoryContaining("glob:**/kafka-request.log")
                    .isDirectoryContaining("glob:**/kafka-authorizer.log");
            assertThat(node.process().out())
                    .contains(Files.readAllLines(logs.resolve("server.log")))
                    .contains("Unfenced broker 1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log4j2.configurationFile", "log4j.configuration"})
    @Tag("long")
    void appliesCustomLoggingConfiguration(String property) throws Exception {
        boolean isOld = property.equals("log4j.configuration");
        try (Node node = Node.create("log-configuration-" + isOld, Map.of())) {
            Path file = node.directory().resolve(isOld ? "log4j.properties" : "log4j2.yaml");
            Files.writeString(file, isOld ? LOG4J_1 : YAML);
            node.format(Node.Kind.ODRADEK)
                    .environment("KAFKA_LOG4J_OPTS", "-D" + property + "=file:" + file)
                    .start(Node.Kind.ODRADEK);
            try (Admin admin = admin(node)) {
                setLevel(admin, "org.apache.kafka.controller", "ERROR");
            }
            node.stop();

            assertThat(lines(node, "all.log"))
                    .contains("INFO|Kafka Server started", "INFO|Stopped")
                    .anyMatch(line ->
                            line.contains("Updated the log level of org.apache.kafka.controller"))
                    .filteredOn(line ->
                            line.startsWith("WARN|Using logging configuration file:" + file))
                    .singleElement()
                    .asString()
                    .contains("these loggers have no counterpart in Odradek: kafka.server.NoSuch");
            assertThat(lines(node, "mine.log")).contains("INFO|Unfenced broker 1");
            assertThat(node.process().out())
                    .contains("MINE Kafka Server started")
                    .doesNotContain("Unfenced broker");
            assertThat(node.logs()).isDirectoryNotContaining("glob:**/server.log");
            assertThat(node.process().err()).isEmpty();
        }
    }

    @Test
    void appliesLog4j1FileWithOnlyARootLogger() throws Exception {
        try (Node node = Node.create("log-configuration-root", Map.of())) {
            Path file = node.directory().resolve("log4j.properties");
            Files.writeString(
                    file,
                    LOG4J_1.substring(0, LOG4J_1.indexOf("log4j.logger."))
                            .replace("WARN", "DEBUG"));
            node.format(Node.Kind.ODRADEK)
                    .environment("KAFKA_LOG4J_OPTS", "-Dlog4j.configuration=file:" + file)
                    .start(Node.Kind.ODRADEK);
            node.stop();

            assertThat(lines(node, "all.log")).anyMatch(line -> line.startsWith("DEBUG|"));
        }
    }

    private static List<String> lines(Node node, String file) throws IOException {
        return Files.readAllLines(node.logs().resolve(file));
    }

    private static Admin admin(Node node) {
        return Clients.of(node.bootstrap()).admin();
    }

    private static void setLevel(Admin admin, String logger, String level) throws Exception {
        var broker = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
        var change = new AlterConfigOp(new ConfigEntry(logger, level), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(broker, List.of(change))).all().get();
        Config now = admin.describeConfigs(List.of(broker)).all().get().values().iterator().next();
        assertThat(now.get(logger)).extracting(ConfigEntry::value).isEqualTo(level);
    }
}
