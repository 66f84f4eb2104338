package dev.odradek.compat.recovery;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every valid record that Kafka serves from a directory, Odradek serves too. Either of them writes
/// the directory and is stopped or killed, and each partition then gets a random [Mishap].
class RecoveryAgreesWithKafkaIT {
    private static final String NAME = "recovery";

    private final Path root = Home.work().resolve(NAME);
    private final List<Path> logDirs = List.of(root.resolve("disks/1"), root.resolve("disks/2"));
    private final Map<TopicPartition, Mishap> mishaps = new LinkedHashMap<>();

    @AutoClose
    private final Node node =
            Node.create(
                    NAME,
                    Map.of(
                            "log.dirs", logDirs.get(0) + "," + logDirs.get(1),
                            "offsets.topic.num.partitions", "1",
                            "transaction.state.log.num.partitions", "1",
                            "log.cleaner.backoff.ms", "100",
                            "log.cleaner.dedupe.buffer.size", "2000000",
                            "log.initial.task.delay.ms", "0",
                            "log.flush.offset.checkpoint.interval.ms", "500",
                            "broker.heartbeat.interval.ms", "200",
                            "broker.session.timeout.ms", "4000"));

    /// @param neededCommand whether an operator had to give up offsets first
    private record Result(Served all, Served committed, boolean neededCommand) {}

    /// @param groupOffset -1 if the group has none
    private record View(Map<TopicPartition, Result> partitions, long groupOffset) {}

    static LongStream seeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(first, first + Integer.getInteger("odradek.recovery.seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void servesWhatKafkaServes(long seed) throws Exception {
        var random = new SplittableRandom(seed);
        String scenario = "seed %d, %s, %s".formatted(seed, write(random), change(random));
        System.out.println(scenario + ": " + mishaps);
        Set<TopicPartition> damaged = verify();
        // Odradek gets the original files, because it tells them from a copy.
        Mishap.shell(root, "cp -a disks copy");
        node.start(Node.Kind.ODRADEK);
        View odradek = view(Node.Kind.ODRADEK);
        node.kill();
        Mishap.shell(root, "mv disks after-odradek; cp -a copy disks");
        View kafka = viewOfKafka();

        var softly = new SoftAssertions();
        mishaps.forEach((partition, mishap) -> {
            String where = "%s, %s of %s".formatted(scenario, mishap, partition);
            Result own = Objects.requireNonNull(odradek.partitions().get(partition));
            compare(softly, where, own, Objects.requireNonNull(kafka.partitions().get(partition)));
            if (own.neededCommand()) {
                softly.assertThat(mishap.mayStopConsumers()).as("%s: may stop", where).isTrue();
                softly.assertThat(damaged).as("%s: odradek-verify.sh", where).contains(partition);
            } else if (mishap == Mishap.NONE || mishap == Mishap.MOVED_TO_OTHER_DISK) {
                softly.assertThat(damaged)
                        .as("%s: odradek-verify.sh", where)
                        .doesNotContain(partition);
            }
        });
        softly.assertThat(odradek.groupOffset())
                .as("%s: the group's offset", scenario)
                .isGreaterThanOrEqualTo(kafka.groupOffset());
        softly.assertAll();
    }

    private static void compare(SoftAssertions softly, String where, Result odradek, Result kafka) {
        softly.assertThat(kafka.all().records())
                .as("%s: all records", where)
                .isSubsetOf(odradek.all().records());
        // Giving up offsets aborts the transactions whose outcome is lost with them.
        if (odradek.neededCommand()) {
            softly.assertThat(odradek.committed().records(true))
                    .as("%s: aborted records", where)
                    .isEmpty();
        } else {
            softly.assertThat(odradek.committed().records(true))
                    .as("%s: aborted records", where)
                    .isSubsetOf(kafka.committed().records(true));
            softly.assertThat(kafka.committed().records(false))
                    .as("%s: committed records", where)
                    .isSubsetOf(odradek.committed().records(false));
        }
    }

    private String write(RandomGenerator random) throws Exception {
        Node.Kind writer = random.nextInt(3) == 0 ? Node.Kind.KAFKA : Node.Kind.ODRADEK;
        node.format(Node.Kind.ODRADEK).start(writer);
        try (var content = new Content(node.bootstrap(), random)) {
            content.create();
            content.write();
            node.process().pause();
            Mishap.shell(root, "mkdir older; cp -a disks/*/*-[0-9] older");
            node.process().resume();
            content.write();
            content.compact(logDirs);
        }
        boolean isClean = random.nextBoolean();
        var _ = isClean ? node.stop() : node.kill();
        return writer + (isClean ? " stopped" : " killed");
    }

    private String change(RandomGenerator random) {
        for (TopicPartition partition : Content.partitions()) {
            String name = partition.toString();
            int disk = Files.exists(logDirs.getFirst().resolve(name)) ? 0 : 1;
            Mishap mishap = Mishap.values()[random.nextInt(Mishap.values().length)];
            mishap.inflict(
                    logDirs.get(disk).resolve(name),
                    root.resolve("older").resolve(name),
                    logDirs.get(1 - disk),
                    random);
            mishaps.put(partition, mishap);
        }
        var scripts =
                Stream.of(
                                "truncate -cs 0 disks/*/*-checkpoint",
                                "rm -f disks/*/*-checkpoint",
                                "rm -f disks/*/.kafka_cleanshutdown",
                                "cp -a disks new; rm -r disks; mv new disks")
                        .filter(_ -> random.nextInt(4) == 0)
                        .toList();
        scripts.forEach(script -> Mishap.shell(root, script));
        return scripts.toString();
    }

    /// Returns the partitions in which `odradek-verify.sh` finds damage.
    private Set<TopicPartition> verify() throws IOException {
        String script = Home.checkout().resolve("bin/odradek-verify.sh").toString();
        Child.Ended ended =
                Child.run(
                        root,
                        Map.of(),
                        List.of(script, "--json", node.propertiesFile().toString()));
        assertThat(ended.status()).as(ended::toString).isIn(0, 1);
        var damaged = new HashSet<TopicPartition>();
        for (JsonNode finding : new ObjectMapper().readTree(ended.out()).path("damage")) {
            damaged.add(
                    new TopicPartition(
                            finding.path("topic").asText(), finding.path("partition").asInt()));
        }
        return damaged;
    }

    /// Runs Kafka in this JVM, because a new one would take most of the time of a seed.
    private View viewOfKafka() throws Exception {
        var config =
                KafkaConfig.fromProps(Utils.loadProps(node.propertiesFile().toString()), false);
        var server = new KafkaRaftServer(config, Time.SYSTEM);
        try {
            server.startup();
            return view(Node.Kind.KAFKA);
        } finally {
            server.shutdown();
            server.awaitShutdown();
        }
    }

    private View view(Node.Kind kind) throws Exception {
        var results = new HashMap<TopicPartition, Result>();
        try (Admin admin = Clients.of(node.bootstrap()).withBackoffMs(10, 200).admin()) {
            for (TopicPartition partition : Content.partitions()) {
                boolean neededCommand =
                        kind == Node.Kind.ODRADEK && giveUpIfAdvised(admin, partition);
                results.put(
                        partition,
                        new Result(
                                Served.read(node, admin, partition, READ_UNCOMMITTED),
                                Served.read(node, admin, partition, READ_COMMITTED),
                                neededCommand));
            }
            var offset =
                    admin.listConsumerGroupOffsets(Content.GROUP)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(Content.CONSUMED);
            return new View(results, offset == null ? -1 : offset.offset());
        }
    }

    /// Waits until the whole partition is served, with at most one command from the log.
    private boolean giveUpIfAdvised(Admin admin, TopicPartition partition) throws Exception {
        Pattern advice =
                Pattern.compile(
                        "Failed to repair .*/%s/.* (odradek\\.repair\\.give\\.up)=(\\S+)\\s"
                                .formatted(partition));
        Callable<Boolean> isServed =
                () ->
                        Served.read(node, admin, partition, READ_UNCOMMITTED).error() == Errors.NONE
                                && Served.read(node, admin, partition, READ_COMMITTED).error()
                                        == Errors.NONE;
        String subject = mishaps.get(partition) + " of " + partition;
        Await.until(
                "records or a command after " + subject,
                () -> isServed.call() || advice.matcher(node.process().out()).find());
        Matcher command = advice.matcher(node.process().out());
        if (!command.find()) {
            return false;
        }
        try (var cluster = new ClusterAdmin(node.bootstrap())) {
            cluster.set(ClusterAdmin.ALL_BROKERS, Map.of(command.group(1), command.group(2)));
        }
        Await.until("the effect of the command after " + subject, isServed);
        return true;
    }
}
