package dev.odradek.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A format that is interrupted must not yield a cluster without its users.
class InterruptedFormatTest {
    private static final Path DATA = Path.of("/data");
    private static final Path METADATA = Path.of("/metadata");
    private static final BrokerConfig CONFIG =
            BrokerConfig.of(
                    QuickStart.properties(
                            DATA,
                            List.of(
                                    "metadata.log.dir=" + METADATA,
                                    "controller.quorum.bootstrap.servers=",
                                    "controller.quorum.voters=1@localhost:9093")));
    private static final List<UserScramCredentialRecord> ADMIN =
            List.of(
                    ScramArgument.parse(
                            "SCRAM-SHA-256=[name=admin,salt=N3E=,password=secret]",
                            new SecureRandom()));

    @ParameterizedTest
    @ValueSource(strings = {"4.3", "4.4"})
    void noDirectoryIsFormattedBeforeTheUsersAreDurable(String release) throws IOException {
        for (MetadataOrder order : MetadataOrder.values()) {
            boolean isComplete = false;
            for (int call = 1; !isComplete; call++) {
                var disk = new SimDisk(new SplittableRandom(call), new SimClock(), order);
                disk.crashIn(call);
                try {
                    format(disk.mount(), release);
                    isComplete = true;
                } catch (NodeCrashed _) {
                    // The power failure below decides which of the writes survive.
                }
                disk.cancelCrash();
                disk.cutPower();

                Disk after = disk.mount();
                if (!NodeDirectories.load(after, List.of(DATA, METADATA)).formatted().isEmpty()) {
                    assertThat(hasUsers(after)).as("crash in call %d, %s", call, order).isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.3", "4.4"})
    void automaticFormatDoesNotDiscardTheUsers(String release) throws IOException {
        Disk disk = interrupted(release);

        assertThatThrownBy(() -> formatter(disk).forCluster(CONFIG, "cluster"))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("repeat kafka-storage.sh format with its --add-scram");
        assertThat(hasUsers(disk)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"4.3, 4.4, 33", "4.4, 4.3, 30"})
    void repeatedFormatLeavesNothingOfTheOtherLayout(String first, String second, short level)
            throws IOException {
        Disk disk = interrupted(first);

        format(disk, second);

        assertThat(Feature.levelsIn(BootstrapFile.initialRecords(disk, METADATA)))
                .containsEntry(MetadataVersion.FEATURE_NAME, level);
        assertThat(disk.exists(METADATA.resolve(BootstrapFile.NAME)))
                .isEqualTo(second.equals("4.3"));
    }

    /// Returns a disk on which a format with a user stopped before its first `meta.properties`.
    private static Disk interrupted(String release) throws IOException {
        Disk disk =
                new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED)
                        .mount();
        format(disk, release);
        disk.deleteTree(DATA);
        disk.delete(METADATA.resolve(MetaProperties.FILE_NAME));
        return disk;
    }

    private static void format(Disk disk, String release) throws IOException {
        var levels =
                FeatureLevels.of(FeatureLevels.release(release, false), Map.of(), false, false);
        formatter(disk).run(new StorageFormat.Plan(CONFIG, "cluster", levels, ADMIN, null, false));
    }

    private static StorageFormat formatter(Disk disk) {
        var out = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        return new StorageFormat(disk, new SimClock(), out);
    }

    private static boolean hasUsers(Disk disk) throws IOException {
        return BootstrapFile.initialRecords(disk, METADATA).stream()
                .map(VersionedRecord::message)
                .anyMatch(UserScramCredentialRecord.class::isInstance);
    }
}
