package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/tiered-storage.md`, with a directory as the store.
@Tag("long")
class TieredStoragePageIT {
    private static final String TIER = "Tier a topic";
    private static final String WATCH = "Watch it";
    private static final String KEEP = "Keep the records";
    private static final String ELECT = "Try another leader";
    private static final String FIND_CAUSE = "Find the cause";
    private static final String REPAIR = "Repair a replica";
    private static final String GIVE_UP = "Give up the records";
    private static final String RETAIN = "Turn retention back on";
    private static final String STOP = "Stop tiering";

    private static final String ROLL_SEGMENT =
            """
            broker="--bootstrap-server kafka-1:9092"
            kafka-configs.sh $broker --alter --topic events --add-config segment.ms=1
            echo first | kafka-console-producer.sh $broker --topic events
            echo second | kafka-console-producer.sh $broker --topic events
            """;
    private static final String OBJECTS = "find /data/remote -type f";

    private static final String RUNBOOK_SETTINGS =
            """
            log.initial.task.delay.ms=0
            log.retention.check.interval.ms=500
            offsets.topic.num.partitions=1
            rlmm.config.remote.log.metadata.topic.num.partitions=1
            """;
    private static final String LEADER_ERRORS = "Suspending tiered storage|";
    private static final String OFFSET_AT = "kafka-get-offsets.sh $broker --topic events --time ";

    @Test
    void copiesSegmentAndDeletesItWhenDisabled() throws IOException {
        Page page =
                Page.read("operating/tiered-storage.md")
                        .expecting("--time earliest-local", "prints \"events:0:\"");
        assertThat(page.headings())
                .containsExactly(
                        TIER, WATCH, KEEP, ELECT, FIND_CAUSE, REPAIR, GIVE_UP, RETAIN, STOP);
        try (var host = PackagedMachine.standalone("tiered-storage-page")) {
            host.configure(page.blocks("Choose a store", "properties").getLast());
            host.run("mkdir /data/remote");
            host.restart();
            host.follow(page.blocks(TIER));
            host.run(ROLL_SEGMENT);
            host.await(OBJECTS, ".rsm-manifest");
            host.follow(page.blocks(WATCH));

            host.follow(page.blocks(STOP));
            host.run(OBJECTS + "   # repeat until it prints nothing");
        }
    }

    @Test
    void repairsReplicaWhoseEpochsContradictTheSegments() throws Exception {
        Page page =
                Page.read("operating/tiered-storage.md")
                        .expecting(
                                LEADER_ERRORS,
                                "repeat until it prints \"Offsets 1000 to 1199 of events-0\"");
        try (var cluster = PageCluster.secured("tiered-storage-page-epochs")) {
            PackagedMachine host = setUp(page, cluster, "");
            tierExampleOffsets(page, host, "1:2:3");
            // A replica that falls behind the local log would download the correct epochs.
            host.run(
                    "kafka-configs.sh $broker --alter --topic events --delete-config local.retention.ms");
            host.stop();
            // Assigns the records of epoch 0 to epoch 1. Without a real record of that epoch, the
            // followers would truncate their logs once this replica leads.
            host.run(
                    """
                    echo next | kafka-console-producer.sh ${broker/kafka-1:9092/kafka-2:9092} --topic events
                    printf '0\\n1\\n1 1000\\n' >leader-epoch-checkpoint
                    mv leader-epoch-checkpoint /data/*/logs/events-0/
                    """);
            host.start();
            host.awaitStarted();
            cluster.awaitIsr("events", 1, 2, 3);
            host.run(
                    "kafka-leader-election.sh $broker --election-type preferred --all-topic-partitions");

            host.follow(page.blocks(KEEP));
            host.follow(page.blocks(ELECT));
            host.follow(page.blocks(REPAIR));

            host.run(page.blocks(ELECT).getFirst().replace("[2,1,3]", "[1,2,3]"));
            assertThat(cluster.partitions("events").getFirst().leader().id()).isOne();
        }
    }

    @Test
    void resumesCopyingOnceRecordsWithLostMetadataAreGivenUp() throws IOException {
        Page page =
                Page.read("operating/tiered-storage.md")
                        .expecting(
                                LEADER_ERRORS,
                                "repeat until it prints \"events-0: offsets 1000 to 1199\"")
                        .expecting("--reset-offsets", "prints \"1200\"")
                        .expecting(
                                "no longer continues",
                                "prints \"__remote_log_metadata-0 no longer\"")
                        .expecting("--dry-run", "prints \"to 1199 in 1 segment\"");
        try (var cluster = PageCluster.secured("tiered-storage-page-metadata")) {
            PackagedMachine host =
                    setUp(
                            page,
                            cluster,
                            "rlmm.config.remote.log.metadata.topic.replication.factor=1");
            tierExampleOffsets(page, host, "1");
            cluster.machines().forEach(PackagedMachine::stop);
            for (PackagedMachine machine : cluster.machines()) {
                machine.run("rm -rf /data/*/logs/__remote_log_metadata-0");
                machine.start();
            }
            cluster.machines().forEach(PackagedMachine::awaitStarted);

            host.follow(page.blocks(KEEP));
            host.follow(page.blocks(FIND_CAUSE));
            host.run(OFFSET_AT + "earliest   # prints \"events:0:1000\"");
            host.follow(page.blocks(GIVE_UP));
            host.follow(page.blocks(RETAIN));

            host.run("echo next | kafka-console-producer.sh $broker --topic events");
            host.await(OFFSET_AT + "latest-tiered", "events:0:1200");
        }
    }

    /// Starts the cluster with a directory of its first machine as the store, and returns that
    /// machine.
    private static PackagedMachine setUp(Page page, PageCluster cluster, String settings)
            throws IOException {
        PackagedMachine host = cluster.machine(1);
        host.run("mkdir /data/remote");
        String store =
                page.blocks("Choose a store", "properties")
                        .getLast()
                        .replace("/data/remote", host.file("data/remote").toString());
        cluster.setUp(store + RUNBOOK_SETTINGS + settings, "");
        return host;
    }

    /// Creates `events` with the offsets 1000 to 1199, which the host has only in remote storage.
    private static void tierExampleOffsets(Page page, PackagedMachine host, String replicas) {
        host.run(
                "broker='--bootstrap-server kafka-1:9092 --command-config /etc/odradek/admin.properties'");
        host.run(
                page.blocks(TIER)
                                .getFirst()
                                .strip()
                                .replace("--bootstrap-server kafka-1:9092", "$broker")
                        + " --replica-assignment "
                        + replicas);
        host.run(
                """
                seq 1200 | kafka-console-producer.sh $broker --topic events
                echo '{"version":1,"partitions":[{"topic":"events","partition":0,"offset":1000}]}' >start.json
                kafka-delete-records.sh $broker --offset-json-file start.json
                kafka-configs.sh $broker --alter --topic events --add-config local.retention.ms=1
                """);
        host.await(OFFSET_AT + "earliest-local", "events:0:1200");
    }
}
