package dev.odradek.broker.plugin.log4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Log4jLogTest {
    /// Earlier releases had this logger in the package `controller`.
    private static final String RENAMED = "dev.odradek.broker.metadata.metrics.LeaderElections";

    private static final String PROPERTY = "log4j2.configurationFile";
    private static final Instant NOW = Instant.parse("2026-11-22T08:10:00Z");

    private static final String YAML =
            """
            Configuration:
              Appenders:
                File:
                  - name: all
                    fileName: FOLDER/all.log
                    PatternLayout: {pattern: "%p %m (%c)%n"}
                  - name: controller
                    fileName: FOLDER/controller.log
                    PatternLayout: {pattern: "%level{length=1} %m%n"}
              Loggers:
                Root: {level: WARN, AppenderRef: {ref: all}}
                Logger:
                  - {name: kafka, level: INFO}
                  - {name: org.apache.kafka.controller, level: DEBUG, additivity: false, AppenderRef: {ref: controller}}
            """;

    private static final String PROPERTIES =
            """
            appender.all.type = File
            appender.all.name = all
            appender.all.fileName = FOLDER/all.log
            appender.all.layout.type = PatternLayout
            appender.all.layout.pattern = %p %m (%c)%n
            appender.controller.type = File
            appender.controller.name = controller
            appender.controller.fileName = FOLDER/controller.log
            appender.controller.layout.type = PatternLayout
            appender.controller.layout.pattern = %level{length=1} %m%n
            rootLogger = WARN, all
            logger.kafka = INFO
            logger.kafka.name = kafka
            logger.controller = DEBUG, controller
            logger.controller.name = org.apache.kafka.controller
            logger.controller.additivity = false
            """;

    private static final String XML =
            """
            <Configuration>
              <Appenders>
                <File name="all" fileName="FOLDER/all.log"><PatternLayout pattern="%p %m (%c)%n"/></File>
                <File name="controller" fileName="FOLDER/controller.log">
                  <PatternLayout pattern="%level{length=1} %m%n"/>
                </File>
              </Appenders>
              <Loggers>
                <Root level="WARN"><AppenderRef ref="all"/></Root>
                <Logger name="kafka" level="INFO"/>
                <Logger name="org.apache.kafka.controller" level="DEBUG" additivity="false">
                  <AppenderRef ref="controller"/>
                </Logger>
              </Loggers>
            </Configuration>
            """;

    private static final String JSON =
            """
            {"Configuration": {
              "Appenders": {"File": [
                {"name": "all", "fileName": "FOLDER/all.log", "PatternLayout": {"pattern": "%p %m (%c)%n"}},
                {"name": "controller", "fileName": "FOLDER/controller.log",
                 "PatternLayout": {"pattern": "%level{length=1} %m%n"}}]},
              "Loggers": {
                "Root": {"level": "WARN", "AppenderRef": {"ref": "all"}},
                "Logger": [
                  {"name": "kafka", "level": "INFO"},
                  {"name": "org.apache.kafka.controller", "level": "DEBUG", "additivity": "false",
                   "AppenderRef": {"ref": "controller"}}]}}}
            """;

    @TempDir private Path directory;

    @AfterEach
    void clearProperty() {
        System.clearProperty(PROPERTY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "properties", "xml", "json"})
    void routesEventsToConfiguredAppenders(String format) throws Exception {
        ConfiguredLog log =
                open(
                        "log4j2." + format,
                        switch (format) {
                            case "yaml" -> YAML;
                            case "properties" -> PROPERTIES;
                            case "xml" -> XML;
                            default -> JSON;
                        });

        assertThat(log.ignored()).isEmpty();
        assertThat(log.levels())
                .containsEntry("", "WARN")
                .containsEntry("dev.odradek", "INFO")
                .containsEntry("dev.odradek.controller", "DEBUG")
                .containsEntry(RENAMED, "DEBUG")
                .doesNotContainKey("dev.odradek.log");
        log.write(NOW, "INFO", "dev.odradek.broker.Main", "one", null);
        log.write(NOW, "DEBUG", "dev.odradek.controller.Controller", "two", null);
        log.write(NOW, "DEBUG", RENAMED, "two again", null);
        log.write(NOW, "ERROR", "org.example.Mine", "three", new IOException("why"));
        log.close();

        assertThat(directory.resolve("controller.log")).hasContent("D two\nD two again");
        assertThat(Files.readAllLines(directory.resolve("all.log")))
                .startsWith(
                        "INFO one (dev.odradek.broker.Main)",
                        "ERROR three (org.example.Mine)",
                        "java.io.IOException: why");
    }

    @Test
    void reportsIgnoredLoggersAndAppenders() throws Exception {
        ConfiguredLog log =
                open(
                        "log4j2.yaml",
                        YAML
                                + "      - {name: kafka.server.NoSuch, level: DEBUG}\n"
                                + "      - {name: org.example.Mine, level: DEBUG, AppenderRef: {ref: none}}\n");

        assertThat(log.ignored())
                .hasSize(2)
                .anySatisfy(line -> assertThat(line).contains("none"))
                .last()
                .isEqualTo("these loggers have no counterpart in Odradek: kafka.server.NoSuch");
        log.close();
    }

    @ParameterizedTest
    @CsvSource({
        "broken.yaml, 'Configuration: ['",
        "empty.yaml, ''",
        "other.json, '{\"a\": 1}'",
        "broken.xml, '<Configuration>'",
        "empty.properties, ''",
        "half.yaml, 'Configuration: {Appenders: {Console: {name: a}}}'",
    })
    void rejectsInvalidOrEmptyConfiguration(String name, String content) {
        assertThatThrownBy(() -> open(name, content))
                .isInstanceOf(UnusableConfigurationException.class)
                .message()
                .isNotBlank()
                .doesNotContain("\n");
    }

    private ConfiguredLog open(String name, String content) throws Exception {
        Path file = directory.resolve(name);
        Files.writeString(file, content.replace("FOLDER", directory.toString()));
        System.setProperty(PROPERTY, file.toString());
        return new Log4jOpener().open(() -> {});
    }
}
