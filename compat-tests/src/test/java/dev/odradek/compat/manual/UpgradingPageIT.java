package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/upgrading.md` on a cluster with the feature levels of Kafka
/// 4.1. The nodes restart on the same build: `PackageIT` covers the installation of a new package,
/// and `ReleasedDirectoryIT` the directories of earlier releases.
@Tag("long")
class UpgradingPageIT {
    private static final String CHECK = "Check the cluster";
    private static final String IGNORED = "Settings that earlier releases ignored";
    private static final String RESTART = "Restart one node at a time";
    private static final String RAISE = "Raise feature levels";
    private static final String BACK = "What prevents going back";
    private static final String STREAMS = "streams.version";

    @Test
    void restartsEveryNodeAndChangesFeatureLevels() throws Exception {
        Page page =
                Page.read("operating/upgrading.md")
                        .expecting("--at-min-isr-partitions", "prints nothing");
        assertThat(page.headings()).containsExactly(CHECK, IGNORED, RESTART, RAISE, BACK);
        try (var cluster = PageCluster.secured("upgrading-page")) {
            cluster.setUp("offsets.topic.num.partitions=4\n", "--release-version 4.1");
            RoundTrip.check(cluster.clients(), "orders", List.of("before"));
            Map<String, Short> before = levels(cluster);
            assertThat(before).doesNotContainKey(STREAMS);
            PackagedMachine first = cluster.machine(1);
            cluster.machines().forEach(machine -> machine.follow(page.blocks(CHECK)));
            first.follow(page.blocks(IGNORED));

            for (PackagedMachine machine : cluster.machines()) {
                machine.follow(page.blocks(RESTART));
            }
            assertThat(levels(cluster)).isEqualTo(before);

            first.follow(page.blocks(RAISE));
            Await.until("enabled", () -> levels(cluster).containsKey(STREAMS));
            first.run(
                    "kafka-features.sh $admin downgrade --unsafe --metadata 4.2"
                            + " # prints \"Unsupported metadata.version downgrade\"");

            first.follow(page.blocks(BACK));
            Await.until("disabled", () -> !levels(cluster).containsKey(STREAMS));
            RoundTrip.check(cluster.clients(), "orders", List.of("before", "after"));
        }
    }

    private static Map<String, Short> levels(PageCluster cluster) throws Exception {
        var levels = new TreeMap<String, Short>();
        try (Admin admin = cluster.admin()) {
            admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .forEach((name, range) -> levels.put(name, range.maxVersionLevel()));
        }
        return levels;
    }
}
