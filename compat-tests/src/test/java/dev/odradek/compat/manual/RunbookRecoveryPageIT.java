package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/runbook-recovery.md`, each after the failure that it fixes.
@Tag("long")
class RunbookRecoveryPageIT {
    private static final String INTRODUCTION = "Recovery and backup";
    private static final String DIRECTORY = "Replace a lost metadata directory";
    private static final String DAMAGE = "Recover a damaged metadata log";
    private static final String COPY = "Copy the log from another node";
    private static final String TRUNCATE = "Truncate the log";
    private static final String MAJORITY = "Recover from a lost majority";
    private static final String MACHINE = "Replace a lost machine";
    private static final String PROTECT = "Protect topics";
    private static final String QUORUM_STATE = "Restore lost quorum-state files";
    private static final String PARTITION = "Recover a partition without a leader";
    private static final String BACKUP = "Back up the cluster";
    private static final String RESTORE = "Restore a backup";
    private static final Pattern REFUSAL =
            Pattern.compile("(\\d+\\.log): the log is corrupt at offset \\d+, byte (\\d+)");
    private static final String SINGLE_CONTROLLER =
            """
            controller.quorum.bootstrap.servers=kafka-1:9093
            metadata.log.segment.ms=2000
            min.insync.replicas=1
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            """;
    private static final String BROKER_ONLY =
            """
            process.roles=broker
            metadata.log.max.snapshot.interval.ms=2000
            listeners=SASL_SSL://kafka-2:9092
            advertised.listeners=SASL_SSL://kafka-2:9092
            """;

    @Test
    void recoversTheQuorumAPartitionAndABackup() throws Exception {
        Page page = Page.read("operating/runbook-recovery.md");
        assertThat(page.headings())
                .containsExactly(
                        INTRODUCTION,
                        DIRECTORY,
                        MACHINE,
                        DAMAGE,
                        COPY,
                        TRUNCATE,
                        MAJORITY,
                        QUORUM_STATE,
                        PARTITION,
                        PROTECT,
                        BACKUP,
                        RESTORE);
        try (var cluster = PageCluster.secured("runbook-recovery-page")) {
            cluster.setUp("offsets.topic.num.partitions=4\n", "");
            cluster.machines().forEach(machine -> machine.follow(page.blocks(INTRODUCTION)));
            RoundTrip.check(cluster.clients(), "orders", List.of("one"));

            cluster.machine(1).follow(page.blocks(PROTECT));
            loseTwoMachines(page, cluster);
            loseOneMachine(page, cluster);
            loseMetadataDirectory(page, cluster);
            RoundTrip.check(cluster.clients(), "orders", List.of("one", "two"));

            loseQuorumState(page, cluster);
            RoundTrip.check(cluster.clients(), "orders", List.of("one", "two", "three"));

            loseLastInSyncReplica(page, cluster);
            backUpAndRestore(page, cluster);
        }
    }

    @Test
    void recoversTheDamagedLogOfASingleController() throws Exception {
        Page page =
                Page.read("operating/runbook-recovery.md")
                        .expecting("kafka-dump-log.sh", "prints \"partitionLeaderEpoch\"");
        try (var cluster = PageCluster.secured("runbook-recovery-single-controller")) {
            cluster.prepare(1).configure(SINGLE_CONTROLLER);
            cluster.prepare(2).configure(SINGLE_CONTROLLER + BROKER_ONLY);
            formatAndStart(page, cluster.machine(1), "--standalone");
            formatAndStart(page, cluster.machine(2), "--no-initial-controllers");
            cluster.create(new NewTopic("orders", Map.of(0, List.of(2, 1))));
            RoundTrip.check(cluster.clients(), "orders", List.of("one"));

            copyLogOfRunningBroker(page, cluster);
            cluster.awaitIsr("orders", 1, 2);
            RoundTrip.check(cluster.clients(), "orders", List.of("one", "two"));

            truncateLog(page, cluster);
            cluster.awaitIsr("orders", 1, 2);
            RoundTrip.check(cluster.clients(), "orders", List.of("one", "two", "three"));
        }
    }

    private static void formatAndStart(Page page, PackagedMachine machine, String option)
            throws IOException {
        machine.run("echo cluster_id=b2RyYWRlay1ydW5ib29rcw >cluster.env");
        machine.follow(page.blocks(INTRODUCTION));
        String format = Page.read("operating/security.md").blocks(PageCluster.FORMAT).getFirst();
        machine.run(format.replace("--initial-controllers $voters", option));
        machine.awaitStarted();
    }

    private static void copyLogOfRunningBroker(Page page, PageCluster cluster) throws Exception {
        PackagedMachine controller = cluster.machine(1);
        PackagedMachine broker = cluster.machine(2);
        damageCreationOf("orders", controller);

        controller.follow(page.blocks(DAMAGE));
        broker.follow(page.blocks(COPY).subList(0, 2));
        Files.copy(broker.file("metadata.tar"), controller.file("metadata.tar"));
        controller.follow(page.blocks(COPY).subList(2, 4));

        controller.awaitStarted();
    }

    private static void truncateLog(Page page, PageCluster cluster) throws Exception {
        PackagedMachine controller = cluster.machine(1);
        PackagedMachine broker = cluster.machine(2);
        cluster.create(new NewTopic("clicks", Map.of(0, List.of(1))));
        RoundTrip.check(cluster.clients(), "clicks", List.of("stray"));
        Matcher error = damageCreationOf("clicks", controller);

        controller.follow(page.blocks(DAMAGE));
        broker.kill();
        broker.run("mv $log /backup");
        controller.run("file=$log/%s byte=%s".formatted(error.group(1), error.group(2)));
        controller.follow(page.blocks(TRUNCATE));
        broker.start();

        controller.awaitStarted();
        broker.awaitStarted();
        controller.await(
                "kafka-dump-log.sh --print-data-log --files /data/*/logs/clicks-*-stray/*.log",
                "payload: stray");
    }

    /// Changes a byte of the record that created a topic, once a later segment exists.
    ///
    /// @return the match of [#REFUSAL] in the output of the next start
    private static Matcher damageCreationOf(String topic, PackagedMachine controller) {
        controller.run(
                """
                IFS=: read -r segment position _ < <(grep -Habo %s $log/*.log)
                ls $log/*.log | tail -n 1 | grep -F $segment # repeat until it prints nothing
                systemctl stop odradek
                printf X | dd of=$segment bs=1 seek=$position conv=notrunc
                """
                        .formatted(topic));
        String output = controller.failToStart();
        Matcher error = REFUSAL.matcher(output);
        assertThat(error.find()).as(output).isTrue();
        return error;
    }

    private static void loseTwoMachines(Page page, PageCluster cluster) throws Exception {
        cluster.machine(1).run("$quorum describe --status # repeat until MaxFollowerLag is 0");
        cluster.destroy(2);
        cluster.destroy(3);

        cluster.machine(1)
                .run(page.blocks(MAJORITY).getFirst().replace("runuser", "echo yes | runuser"));
        cluster.machine(1).awaitStarted();
        cluster.machine(1)
                .run(
                        "kafka-topics.sh $admin --describe --unavailable-partitions 2>&1 | grep Topic: # prints nothing");
        replaceMachine(page, cluster, 2);
        replaceMachine(page, cluster, 3);
        assertRecovered(cluster);
    }

    private static void loseOneMachine(Page page, PageCluster cluster) throws Exception {
        cluster.destroy(3);
        replaceMachine(page, cluster, 3);
        assertRecovered(cluster);
    }

    private static void replaceMachine(Page page, PageCluster cluster, int id) throws IOException {
        PackagedMachine machine = cluster.prepare(id);
        machine.follow(page.blocks(INTRODUCTION));
        machine.follow(page.blocks(MACHINE));
        machine.follow(page.blocks(DIRECTORY));
    }

    private static void assertRecovered(PageCluster cluster) throws Exception {
        assertThat(cluster.voters()).containsExactly(1, 2, 3);
        cluster.awaitIsr("orders", 1, 2, 3);
    }

    private static void loseMetadataDirectory(Page page, PageCluster cluster) throws Exception {
        cluster.machine(3).stop();
        cluster.machine(3).run("rm -r /var/lib/odradek/metadata");

        cluster.machine(3).follow(page.blocks(DIRECTORY));

        assertRecovered(cluster);
    }

    private static void loseQuorumState(Page page, PageCluster cluster) throws Exception {
        for (PackagedMachine machine : cluster.machines()) {
            machine.kill();
            machine.run("rm /var/lib/odradek/metadata/__cluster_metadata-0/quorum-state");
        }
        cluster.machines().forEach(PackagedMachine::start);
        // The warning must suggest the same content as the page, apart from the epoch.
        String content = page.blocks(QUORUM_STATE).getFirst().split("'", 3)[1];
        cluster.machines().forEach(machine -> machine.awaitLog(content.replace("42", "[0-9]*")));
        cluster.machines().forEach(PackagedMachine::stop);

        cluster.machines().forEach(machine -> machine.follow(page.blocks(QUORUM_STATE)));
        startAll(cluster);
    }

    private static void loseLastInSyncReplica(Page page, PageCluster cluster) throws Exception {
        cluster.create(
                new NewTopic("payments", Map.of(0, List.of(2, 3)))
                        .configs(Map.of("min.insync.replicas", "1")));
        RoundTrip.check(cluster.clients(), "payments", List.of("kept"));
        cluster.machine(3).stop();
        cluster.awaitIsr("payments", 2);
        RoundTrip.check(cluster.clients(), "payments", List.of("kept", "lost"));
        cluster.machine(2).kill();
        cluster.machine(3).start();
        cluster.machine(3).awaitStarted();
        Await.until(
                "the partition is offline",
                () -> cluster.partitions("payments").getFirst().leader() == null);

        cluster.machine(1).follow(page.blocks(PARTITION));

        cluster.machine(2).start();
        cluster.awaitIsr("payments", 2, 3);
        cluster.awaitIsr("__consumer_offsets", 1, 2, 3);
        cluster.machine(1)
                .run("kafka-get-offsets.sh $admin --topic payments" + " # prints \"payments:0:1\"");
    }

    private static void backUpAndRestore(Page page, PageCluster cluster) throws Exception {
        for (String block : page.blocks(BACKUP)) {
            cluster.machines().forEach(machine -> machine.run(block));
        }
        startAll(cluster);
        RoundTrip.check(cluster.clients(), "orders", List.of("one", "two", "three", "lost"));
        cluster.machines().forEach(PackagedMachine::kill);

        cluster.machines().forEach(machine -> machine.follow(page.blocks(RESTORE)));

        cluster.machines().forEach(PackagedMachine::awaitStarted);
        RoundTrip.check(cluster.clients(), "orders", List.of("one", "two", "three", "four"));
    }

    private static void startAll(PageCluster cluster) throws Exception {
        cluster.machines().forEach(PackagedMachine::start);
        cluster.machines().forEach(PackagedMachine::awaitStarted);
    }
}
