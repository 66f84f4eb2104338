package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades a [LoadedCluster] to this build, and then raises its feature levels with the script.
class UpgradeIT {
    private static final String LATEST = KafkaRelease.REFERENCE.minorVersion();

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void upgradesKafka3AndHandsBackToTheLatestKafka(Shape.Voters voters)
            throws InterruptedException {
        var old = KafkaRelease.LAST_OF_3;
        var shape = Shape.combined(3).with(voters);
        try (var cluster =
                LoadedCluster.start("upgrade-" + voters, shape, new Software.Kafka(old), old)) {
            cluster.replaceAll(Software.THIS_BUILD);
            upgradeFeatures(cluster, old.minorVersion());
            cluster.replaceAll(new Software.Kafka(KafkaRelease.REFERENCE));
            assertThat(features(cluster, "describe")).contains(finalized(LATEST));
            System.out.println("upgrade from " + old + ": " + cluster.finish());
        }
    }

    /// The property names the directory in which `.ci/released` has built the released versions.
    @Test
    @EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
    void upgradesReleasedOdradek() throws InterruptedException {
        // That release cannot start with another garbage collector than its own.
        var released =
                new Software.Odradek(
                        Home.released("8c46a880"), List.of("-Xmx384m", "-XX:TieredStopAtLevel=1"));
        var features = new KafkaRelease("4.3.1");
        try (var cluster =
                LoadedCluster.start("upgrade-released", Shape.combined(3), released, features)) {
            cluster.createNoTopicsDuringOutages();
            cluster.replaceAll(Software.THIS_BUILD);
            upgradeFeatures(cluster, features.minorVersion());
            System.out.println("upgrade from 8c46a880: " + cluster.finish());
        }
    }

    /// The release both leads and follows this build meanwhile. The first replicates without
    /// pipelining.
    @ParameterizedTest
    @ValueSource(strings = {"9a2e8aa0", "380e5f86d", "7460f4400"})
    @EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
    void upgradesReleasedOdradekAndGoesBack(String release) throws InterruptedException {
        var released =
                new Software.Odradek(
                        Home.released(release), List.of("-Xmx384m", "-XX:TieredStopAtLevel=1"));
        try (var cluster =
                LoadedCluster.start(
                        "upgrade-and-back-" + release,
                        Shape.combined(3),
                        released,
                        KafkaRelease.REFERENCE)) {
            cluster.replaceAll(Software.THIS_BUILD);
            cluster.replaceAll(released);
            System.out.println("upgrade from " + release + " and back: " + cluster.finish());
        }
    }

    private static void upgradeFeatures(LoadedCluster cluster, String from) {
        assertThat(features(cluster, "describe")).contains(finalized(from));
        assertThat(features(cluster, "upgrade", "--release-version", LATEST))
                .contains("metadata.version was upgraded", "share.version was upgraded");
    }

    private static String finalized(String release) {
        return "FinalizedVersionLevel: " + release + "-IV";
    }

    private static String features(LoadedCluster cluster, String... arguments) {
        var command = new ArrayList<String>();
        command.add(Home.checkout().resolve("bin/kafka-features.sh").toString());
        command.addAll(List.of("--bootstrap-server", cluster.bootstrap()));
        command.addAll(List.of(arguments));
        Child.Ended tool = Child.run(Home.work().resolve("upgrade-features"), Map.of(), command);
        assertThat(tool.status()).as("%s", tool.lines()).isZero();
        return tool.out();
    }
}
