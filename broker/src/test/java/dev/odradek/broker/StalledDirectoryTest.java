package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.DirectoryLock;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.net.RawClient;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests whole nodes on which every disk operation in one directory blocks.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
final class StalledDirectoryTest {
    private static final String TIMEOUT = "log.dir.failure.timeout.ms";

    @TempDir Path root;

    @Test
    void singleNodeServesHealthyDirectoryAndWaitsForStalledOne() throws Exception {
        Path healthy = root.resolve("data");
        Path stalled = root.resolve("stalled");
        var disk = new StallingDisk(stalled);
        var node =
                new RunningNode(root)
                        .with("log.dirs", healthy + "," + stalled)
                        .with("group.coordinator.threads", "1")
                        .with(TIMEOUT, "3000")
                        .disk(disk.disk());
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node;
                disk) {
            node.format().start();
            http.awaitOpen();
            create(node, "a", 1);
            create(node, "b", 1);
            String waiting = Files.exists(stalled.resolve("a-0")) ? "a" : "b";
            create(node, "c", 1);
            create(node, "d", 1);
            String deleted = Files.exists(stalled.resolve("c-0")) ? "c" : "d";
            // The names hash to partitions 0 and 1.
            for (String group : List.of("0", "1")) {
                await("a coordinator", () -> commit(node, group, waiting) == ErrorCode.NONE);
            }
            boolean isFirstStalled = Files.exists(stalled.resolve("__consumer_offsets-0"));
            String stalledGroup = isFirstStalled ? "0" : "1";
            String healthyGroup = isFirstStalled ? "1" : "0";

            disk.stall();
            try (RawClient producer = beginProduce(node, waiting);
                    var committer = new RawClient(node.port("PLAINTEXT"))) {
                committer.send(Apis.OFFSET_COMMIT, 8, 1, commit(stalledGroup, waiting));
                // These requests arrive before the stall is detected.
                var deletion = new DeleteTopicsRequest().timeoutMs(10_000);
                deletion.topicNames().add(deleted);
                node.call(Apis.DELETE_TOPICS, 5, deletion);
                for (String topic : List.of("e", "f")) {
                    create(node, topic, 1);
                    assertThat(healthy.resolve(topic + "-0")).exists();
                }
                assertThat(commit(node, healthyGroup, waiting)).isEqualTo(ErrorCode.NONE);
                assertThat(directoryErrors(node)).containsExactly(ErrorCode.NONE, ErrorCode.NONE);

                await(
                        "the report",
                        () ->
                                get(http, "/health/storage")
                                        .body()
                                        .contains(stalled + " is stalled"));
                assertThat(get(http, "/health/storage").statusCode()).isEqualTo(503);
                assertThat(get(http, "/health/ready").statusCode()).isEqualTo(200);
                assertThat(commit(node, stalledGroup, waiting))
                        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                // Waits past the timeout, and past the periodic check that would fail the
                // directory.
                await("a long stall", () -> stalledMs(http, stalled) >= 4_500);
                assertThat(get(http, "/metrics").body()).contains("stalledlogdirectorycount 1");

                disk.resume();
                assertThat(endProduce(producer)).isEqualTo(ErrorCode.NONE);
            }
            await("the recovery", () -> get(http, "/health/storage").statusCode() == 200);
            await("the deletion", () -> !Files.exists(stalled.resolve(deleted + "-0")));
            assertThat(commit(node, stalledGroup, waiting)).isEqualTo(ErrorCode.NONE);
            assertThat(directoryErrors(node)).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        }
    }

    @Test
    void scrapeReportsOtherGroupsWhileACoordinatorIsBlocked() throws Exception {
        Path stalled = root.resolve("stalled");
        var disk = new StallingDisk(stalled);
        var node =
                new RunningNode(root)
                        .with("log.dirs", root.resolve("data") + "," + stalled)
                        .disk(disk.disk());
        ConsoleBrowser http = ConsoleBrowser.of(node);
        try (node;
                disk) {
            node.format().start();
            http.awaitOpen();
            create(node, "a", 1);
            create(node, "b", 1);
            for (String group : List.of("0", "1")) {
                await("a coordinator", () -> commit(node, group, "a") == ErrorCode.NONE);
            }
            boolean isFirstStalled = Files.exists(stalled.resolve("__consumer_offsets-0"));
            String healthyLag = "_lag{consumergroup=\"" + (isFirstStalled ? "1" : "0");

            disk.stall();
            try (var committer = new RawClient(node.port("PLAINTEXT"))) {
                committer.send(Apis.OFFSET_COMMIT, 8, 1, commit(isFirstStalled ? "0" : "1", "a"));
                await("a blocked write", disk::hasBlockedCall);

                // This scrape begins before the stall is detected.
                assertThat(get(http, "/metrics?names=kafka_exporter").body()).contains(healthyLag);
                assertThat(get(http, "/metrics").body())
                        .contains(healthyLag, "usablebytes{logDirectory=\"" + stalled);
            }
        }
    }

    @Test
    void replicaTakesOverAndShutdownSkipsFailedDirectory() throws Exception {
        Path healthy = root.resolve("second/data");
        Path stalled = root.resolve("second/stalled");
        var disk = new StallingDisk(stalled);
        var first = new RunningNode(root.resolve("first"));
        ConsoleBrowser console = ConsoleBrowser.of(first);
        try (first;
                var second = secondBroker(first.format().start()).disk(disk.disk());
                disk) {
            second.with("log.dirs", healthy + "," + stalled).format().start();
            create(second, "a", 2, 1);
            create(second, "b", 2, 1);
            String moving = Files.exists(stalled.resolve("a-0")) ? "a" : "b";
            String staying = moving.equals("a") ? "b" : "a";

            disk.stall();
            try (RawClient producer = beginProduce(second, moving)) {
                await("a new leader", () -> partition(first, moving).leaderId() == 1);
                await(
                        "the failure",
                        () -> directoryErrors(second).contains(ErrorCode.KAFKA_STORAGE_ERROR));
                assertThat(endProduce(producer))
                        .isIn(ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.KAFKA_STORAGE_ERROR);
            }
            assertThat(produce(first, moving)).isEqualTo(ErrorCode.NONE);
            assertThat(produce(second, staying)).isEqualTo(ErrorCode.NONE);
            assertThat(partition(first, staying).leaderEpoch()).isZero();
            awaitDiskOfSecondBroker(console, "offline", stalled);

            second.stop();
            assertThat(healthy.resolve(".kafka_cleanshutdown")).exists();
            assertThat(stalled.resolve(".kafka_cleanshutdown")).doesNotExist();
            disk.resume();
            // The abandoned threads must finish before the directory is deleted.
            await("the release of the directory", () -> isUnlocked(stalled));
        }
    }

    @Test
    void consoleShowsStalledDirectoryOfAnotherBroker() throws Exception {
        Path stalled = root.resolve("second/stalled");
        var disk = new StallingDisk(stalled);
        var first = new RunningNode(root.resolve("first"));
        ConsoleBrowser console = ConsoleBrowser.of(first);
        try (first;
                var second = secondBroker(first.format().start()).disk(disk.disk());
                disk) {
            second.with("log.dirs", root.resolve("second/data") + "," + stalled)
                    .with(TIMEOUT, "120000")
                    .format()
                    .start();
            create(second, "a", 2);
            create(second, "b", 2);
            String waiting = Files.exists(stalled.resolve("a-0")) ? "a" : "b";

            disk.stall();
            try (RawClient producer = beginProduce(second, waiting)) {
                awaitDiskOfSecondBroker(console, "stalled", stalled);

                assertThat(console.get("overview").at("usage", "partial")).isEqualTo(false);
                disk.resume();
                assertThat(endProduce(producer)).isEqualTo(ErrorCode.NONE);
            }
        }
    }

    /// Waits until the overview shows `directory`, and no other, in the given state.
    private static void awaitDiskOfSecondBroker(
            ConsoleBrowser console, String state, Path directory) throws Exception {
        console.awaitOpen();
        await(
                directory + " is shown as " + state,
                () ->
                        console.get("overview").list("nodes").getLast() instanceof Map<?, ?> node
                                && node.get("usage") instanceof Map<?, ?> usage
                                && usage.get("disks") instanceof List<?> disks
                                && disks.stream()
                                        .map(each -> (Map<?, ?>) each)
                                        .filter(each -> Boolean.TRUE.equals(each.get(state)))
                                        .map(each -> String.valueOf(each.get("path")))
                                        .toList()
                                        .equals(List.of(directory.toString())));
    }

    @Test
    void brokerWithStalledMetadataDirectoryFencesItselfAndRejoins() throws Exception {
        var disk = new StallingDisk(root.resolve("second/data"));
        try (var first = new RunningNode(root.resolve("first")).format().start();
                var second = secondBroker(first).disk(disk.disk());
                disk) {
            second.format().start();
            create(second, "a", 2, 1);

            disk.stall();
            try (RawClient producer = beginProduce(second, "a")) {
                await("a new leader", () -> partition(first, "a").leaderId() == 1);
                assertThat(producer.isClosedByNode()).isTrue();
            }
            assertThat(produce(first, "a")).isEqualTo(ErrorCode.NONE);

            disk.resume();
            await("the return to the ISR", () -> partition(first, "a").isrNodes().size() == 2);
            try (RawClient producer = beginProduce(second, "a")) {
                assertThat(endProduce(producer)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
        }
    }

    private RunningNode secondBroker(RunningNode controller) {
        return controller.secondBroker(root.resolve("second")).with(TIMEOUT, "3000");
    }

    /// Creates a topic of one partition, and waits until `leader` appends to it.
    private static void create(RunningNode leader, String name, Integer... replicas)
            throws Exception {
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1);
        topic.assignments()
                .add(
                        new CreatableReplicaAssignment()
                                .partitionIndex(0)
                                .brokerIds(List.of(replicas)));
        leader.createTopic(topic);
        await("a leader of " + name, () -> produce(leader, name) == ErrorCode.NONE);
    }

    private static ErrorCode produce(RunningNode node, String topic) throws IOException {
        return ErrorCode.of(node.produce(topic, 0, 1_000, null, new byte[1]).errorCode());
    }

    /// Sends a record with acks=1 on a new connection.
    private static RawClient beginProduce(RunningNode node, String name) throws IOException {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.append(1_000, null, new byte[1]);
            builder.finish();
        }
        var topic = new ProduceRequest.TopicProduceData().name(name);
        topic.partitionData()
                .add(new ProduceRequest.PartitionProduceData().records(new BufferedRecords(batch)));
        var request = new ProduceRequest().acks((short) 1).timeoutMs(120_000);
        request.topicData().add(topic);
        var client = new RawClient(node.port("PLAINTEXT"));
        client.send(Apis.PRODUCE, 12, 1, request);
        return client;
    }

    private static ErrorCode endProduce(RawClient client) throws IOException {
        var topic = client.receive(Apis.PRODUCE, 12, 1).responses().getFirst();
        return ErrorCode.of(topic.partitionResponses().getFirst().errorCode());
    }

    private static OffsetCommitRequest commit(String group, String name) {
        var topic = new OffsetCommitRequest.OffsetCommitRequestTopic().name(name);
        topic.partitions()
                .add(new OffsetCommitRequest.OffsetCommitRequestPartition().committedOffset(1));
        var request = new OffsetCommitRequest().groupId(group).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        return request;
    }

    private static ErrorCode commit(RunningNode node, String group, String topic)
            throws IOException {
        // Creates the offsets topic.
        node.call(Apis.FIND_COORDINATOR, 3, new FindCoordinatorRequest().key(group));
        var response = node.call(Apis.OFFSET_COMMIT, 8, commit(group, topic));
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private static MetadataResponsePartition partition(RunningNode node, String topic)
            throws IOException {
        var request = new MetadataRequest();
        request.topics(
                new ArrayList<>(List.of(new MetadataRequest.MetadataRequestTopic().name(topic))));
        return node.call(Apis.METADATA, 12, request).topics().getFirst().partitions().getFirst();
    }

    private static List<ErrorCode> directoryErrors(RunningNode node) throws IOException {
        return node.call(Apis.DESCRIBE_LOG_DIRS, 4, new DescribeLogDirsRequest()).results().stream()
                .map(each -> ErrorCode.of(each.errorCode()))
                .toList();
    }

    private static HttpResponse<String> get(ConsoleBrowser http, String path) throws Exception {
        return http.send(http.request(path));
    }

    private static double stalledMs(ConsoleBrowser http, Path directory) throws Exception {
        return get(http, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("odradek_log_logmanager_logdirectorystalledms"))
                .filter(line -> line.contains(directory.toString()))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isUnlocked(Path directory) throws IOException {
        try (DirectoryLock lock = new RealDisk().tryLock(directory.resolve(".lock"))) {
            return lock != null;
        }
    }
}
