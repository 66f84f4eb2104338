package dev.odradek.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.text.LoggerLevels;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

class JdkLoggerLevelsTest {
    private static final String PARENT = "dev.odradek.levels";
    private static final String CHILD = PARENT + ".Child";

    private final LoggerLevels levels = new JdkLoggerLevels();

    JdkLoggerLevelsTest() {
        for (String name : List.of(PARENT, CHILD)) {
            LoggerFactory.getLogger(name);
            Logger.getLogger(name).setLevel(null);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ERROR, WARN",
        "WARN, INFO",
        "INFO, DEBUG",
        "DEBUG, TRACE",
        "TRACE,",
        "FATAL, ERROR"
    })
    void levelEnablesItselfAndMoreSevereLevels(String level, Level firstDisabled) {
        levels.set(CHILD, level);

        assertThat(levels.all()).containsEntry(CHILD, level);
        var logger = LoggerFactory.getLogger(CHILD);
        for (Level each : Level.values()) {
            assertThat(logger.isEnabledForLevel(each))
                    .as(each.name())
                    .isEqualTo(firstDisabled == null || each.compareTo(firstDisabled) < 0);
        }
    }

    @Test
    void loggerInheritsParentLevelUntilSet() {
        levels.set(PARENT, "ERROR");
        assertThat(levels.all()).containsEntry(CHILD, "ERROR");

        levels.set(CHILD, "DEBUG");
        levels.set(PARENT, "WARN");
        assertThat(levels.all()).containsEntry(CHILD, "DEBUG").containsEntry(PARENT, "WARN");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dev.odradek.broker.metadata.GoneLogs",
                "dev.odradek.broker.metadata",
                "kafka.server.metadata"
            })
    void releasedNameAndItsPackageSetARenamedLogger(String name) {
        var renamed = LoggerFactory.getLogger("dev.odradek.broker.replica.local.MissingLogs");
        assertThat(levels.all()).containsKey("dev.odradek.broker.metadata.GoneLogs");

        levels.set(name, "TRACE");
        assertThat(renamed.isTraceEnabled()).isTrue();
        assertThat(levels.all()).containsEntry("dev.odradek.broker.metadata.GoneLogs", "TRACE");

        levels.set(name, null);
        assertThat(renamed.isTraceEnabled()).isFalse();
    }

    @Test
    void releasedNameTakesPrecedenceOverItsPackage() {
        String renamed = "dev.odradek.broker.replica.local.MissingLogs";
        String released = "dev.odradek.broker.metadata.GoneLogs";

        levels.set(released, "DEBUG");
        levels.set("kafka.server.metadata", "ERROR");
        assertThat(levels.all()).containsEntry(renamed, "DEBUG");

        levels.set(released, null);
        assertThat(levels.all()).containsEntry(renamed, "ERROR");

        levels.set("kafka.server.metadata", null);
        assertThat(Logger.getLogger(renamed).getLevel()).isNull();
    }

    @Test
    void resetRestoresStartupLevel() {
        var started = Logger.getLogger(PARENT);
        started.setLevel(java.util.logging.Level.INFO);

        for (String name : List.of(PARENT, CHILD)) {
            levels.set(name, "DEBUG");
            levels.set(name, "ERROR");
            levels.set(name, null);
        }

        assertThat(levels.all()).containsEntry(PARENT, "INFO").containsEntry(CHILD, "INFO");
        assertThat(Logger.getLogger(CHILD).getLevel()).isNull();
    }

    @Test
    void rootLoggerHasKafkaName() {
        assertThat(levels.all()).containsKey("root").doesNotContainKeys("", "global", "no.such");
    }
}
