package dev.odradek.broker.mirror.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.cluster.DrainingLoop;
import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StubbedClusters;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `check` and `describe` for 3,000 topics of 1 MB and 2,000 groups, on two brokers.
class LargeClusterTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final ModelCluster source = new ModelCluster(loop, true);
    private final ModelCluster target = new ModelCluster(loop, false);
    private final DescribeLogDirsResult directory = new DescribeLogDirsResult();
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(printed, true, UTF_8);
    private final Output output = new Output(stream, stream, false);

    /// The responses that replace those of the models.
    private final Map<ApiKey, Message> responses = new EnumMap<>(ApiKey.class);

    /// The virtual times at which requests were sent.
    private final Set<Long> roundTrips = new HashSet<>();

    @BeforeEach
    void fillSource() {
        var replica = List.of(new DescribeLogDirsPartition().partitionSize(1_000_000));
        for (int i = 0; i < 3_000; i++) {
            source.create("t" + i, 10).start = 1;
            directory.topics().add(new DescribeLogDirsTopic().name("t" + i).partitions(replica));
            source.group("g" + i % 2_000).put("t" + i, new Committed(5, "", -1));
        }
        var fetch =
                new ApiVersionsResponse.ApiVersion()
                        .apiKey(ApiKey.FETCH.id())
                        .maxVersion((short) 12);
        var created = new CreatableTopicResult().replicationFactor((short) 2);
        responses.put(ApiKey.API_VERSIONS, new ApiVersionsResponse().apiKeys(List.of(fetch)));
        responses.put(ApiKey.CREATE_TOPICS, new CreateTopicsResponse().topics(List.of(created)));
        responses.put(ApiKey.HEARTBEAT, new HeartbeatResponse());
        responses.put(ApiKey.INCREMENTAL_ALTER_CONFIGS, new IncrementalAlterConfigsResponse());
        responses.put(
                ApiKey.DESCRIBE_LOG_DIRS,
                new DescribeLogDirsResponse()
                        .results(List.of(directory))
                        .unknownTaggedFields(List.of(NodeReportTag.request())));
    }

    @Test
    void checkCountsOneReplicaAndPipelinesRequests() throws Exception {
        assertThat(check())
                .containsExactly(
                        "Ready to mirror. Topics: 3000, partitions: 3000, groups: 2000, size: 3.0 GB");
        assertThat(roundTrips).hasSizeLessThan(150);
    }

    @Test
    void checkNamesMissingPermissionOnTheCluster() throws Exception {
        var denied =
                new AlterConfigsResourceResponse()
                        .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        responses.put(
                ApiKey.INCREMENTAL_ALTER_CONFIGS,
                new IncrementalAlterConfigsResponse().responses(List.of(denied)));

        assertThat(check()).singleElement().asString().contains("ALTER on the cluster");
    }

    @Test
    void sizeIsUnknownIfAPartitionIsNotReported() throws Exception {
        directory.topics().removeLast();

        assertThat(check()).singleElement().asString().endsWith("size: unknown");
    }

    @Test
    void warnsIfTheReplicasDoNotFit() throws Exception {
        directory.usableBytes(2_000_000_000);

        assertThat(check().getFirst())
                .contains("need 6.0 GB at replication factor 2", "only 4.0 GB");
    }

    @Test
    void warnsThatTheSizeOmitsRemoteRecords() throws Exception {
        source.topic("t7").configs.put("remote.storage.enable", "true");

        assertThat(check().getFirst()).startsWith("warning: Topic t7 is tiered");
    }

    @ParameterizedTest
    @CsvSource({
        "delete, 1000, 1",
        "'compact,delete', 1000, 1",
        "delete, -1, 0",
        "compact, 1000, 0"
    })
    void warnsOfRetentionInOneLine(String policy, String retentionMs, int lines) throws Exception {
        source.defaults.putAll(
                Map.of(
                        "cleanup.policy",
                        policy,
                        "retention.ms",
                        retentionMs,
                        "retention.bytes",
                        "-1"));

        assertThat(check()).filteredOn(line -> line.contains("Raise its retention")).hasSize(lines);
    }

    @Test
    void reportsAMissingPermissionInOneLine() throws Exception {
        responses.put(
                ApiKey.HEARTBEAT,
                new HeartbeatResponse().errorCode(ErrorCode.GROUP_AUTHORIZATION_FAILED.code()));

        assertThat(check())
                .singleElement()
                .asString()
                .contains("error: ", "READ on group g0", "and 1990 more");
    }

    @Test
    void describePipelinesFetchesAndAbbreviatesGroups() {
        String state = TopicMirror.copying(source.id, Uuid.ZERO, -1, 0, 1).toString();
        source.topics
                .keySet()
                .forEach(name -> target.create(name, 3).configs.put(TopicMirror.CONFIG, state));
        Selection all = Selection.ALL;

        assertThat(
                        new DescribeCommand(client(source), client(target), loop, output)
                                .run(all, all, OffsetsReport.DEFAULT_AGE_MAX_MS))
                .isTrue();

        assertThat(lines())
                .filteredOn(line -> line.matches("t\\d+ +copying +7 +\\d+"))
                .hasSize(3_000);
        assertThat(lines().getLast()).contains("Group g0 is behind", "and 1990 more");
        assertThat(roundTrips.size()).isLessThan(175);
    }

    private List<String> check() throws Exception {
        var options =
                new MirrorOptions(
                        MirrorOptions.parser(), "--source=a", "--target=b", "check", "--topics=.*");
        new MirrorCheck(client(source), client(target), options, output).run();
        return lines();
    }

    private List<String> lines() {
        return printed.toString(UTF_8).lines().toList();
    }

    private BlockingCluster client(ModelCluster model) {
        var remote =
                StubbedClusters.client(
                        model == source,
                        new PeerAddress("model", 1),
                        new DrainingLoop(loop, 3_600_000),
                        to ->
                                new Channel(
                                        model.connect()
                                                .open(
                                                        to,
                                                        api ->
                                                                (short)
                                                                        Math.min(
                                                                                12,
                                                                                api
                                                                                        .highestVersion()))));
        return new BlockingCluster(remote, Path.of("client.properties"));
    }

    private final class Channel implements PeerChannel {
        private final PeerChannel model;

        Channel(PeerChannel model) {
            this.model = model;
        }

        @Override
        @SuppressWarnings("unchecked") // the responses are stored by their API
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            roundTrips.add(loop.wallMs());
            if (responses.get(api.key()) instanceof Message response) {
                loop.schedule(
                        1,
                        () -> onDone.accept(new PeerOutcome.Responded<>((R) response, (short) 0)));
            } else {
                model.send(api, request, timeoutMs, onDone);
            }
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public void close() {}
    }
}
