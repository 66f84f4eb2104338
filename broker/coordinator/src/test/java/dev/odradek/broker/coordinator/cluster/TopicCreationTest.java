package dev.odradek.broker.coordinator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.coordinator.CoordinatorDirectory.LookupResult;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.metadata.MetadataWeight;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicCreationTest {
    private static final String OFFSETS = "__consumer_offsets";

    private final List<CreateTopicsRequest> requests = new ArrayList<>();
    private final List<Consumer<CreateTopicsResponse>> callbacks = new ArrayList<>();
    private final TestCluster cluster = new TestCluster();
    private final RequestContext client =
            new RequestContext(
                    (short) 0,
                    0,
                    "test",
                    0,
                    ConnectionState.internal(
                            "test",
                            "PLAINTEXT",
                            new SimTasks(new SimClock(), new Random(1)).queue("loop", 1)));
    private final TopicCreation creation = creation();

    private TopicCreation creation(String... overrides) {
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of(overrides)));
        return new TopicCreation(
                cluster.view(),
                new LiveConfig(config),
                (_, request, callback) -> {
                    requests.add(request);
                    callbacks.add(callback);
                });
    }

    @Test
    void requestsTopicOnceUntilControllerResponds() {
        creation.create(client, Set.of("a"));
        creation.create(client, Set.of("a"));
        assertThat(requests).hasSize(1);
        assertThat(requests.getFirst().topics().getFirst().numPartitions()).isEqualTo(-1);
        assertThat(requests.getFirst().topics().getFirst().replicationFactor())
                .isEqualTo((short) -1);

        var rejected =
                new CreateTopicsResponse.CreatableTopicResult()
                        .name("a")
                        .errorCode(ErrorCode.NOT_CONTROLLER.code());
        callbacks.getFirst().accept(new CreateTopicsResponse().topics(List.of(rejected)));
        creation.create(client, Set.of("a"));
        assertThat(requests).hasSize(2);
    }

    /// Each round starts without topics, and its controller rejects one of them.
    @Test
    void createsTheSameTopicsAsOneRequestForEachDemand() {
        var random = new Random(1);
        List<String> names = List.of("a", "b", "c", OFFSETS);
        for (int round = 0; round < 50; round++) {
            String rejected = names.get(random.nextInt(names.size()));
            var expected = new HashSet<String>();
            var created = new HashSet<String>();
            for (int step = 0; step < 8 || !requests.isEmpty(); step++) {
                if (step < 8 && (requests.isEmpty() || random.nextBoolean())) {
                    String name = names.get(random.nextInt(names.size()));
                    creation.create(client, Set.of(name));
                    expected.add(name);
                } else {
                    respond(random.nextInt(requests.size()), rejected, created);
                }
            }
            expected.remove(rejected);
            assertThat(created).as("round %d", round).isEqualTo(expected);
        }
    }

    private void respond(int index, String rejected, Set<String> created) {
        String name = requests.remove(index).topics().getFirst().name();
        var result = new CreateTopicsResponse.CreatableTopicResult().name(name);
        if (name.equals(rejected)) {
            result.errorCode(ErrorCode.POLICY_VIOLATION.code());
        } else if (!created.add(name)) {
            result.errorCode(ErrorCode.TOPIC_ALREADY_EXISTS.code());
        }
        callbacks.remove(index).accept(new CreateTopicsResponse().topics(List.of(result)));
    }

    @Test
    void queuesTopicsBeyondTheLimitOfRequestsInFlight() {
        creation.create(client, names(600));
        assertThat(requests).hasSize(500);

        creation.createTopic(CoordinatorType.GROUP);
        assertThat(requests).as("internal topics never wait").hasSize(501);

        for (int i = 0; i < callbacks.size(); i++) {
            callbacks.get(i).accept(new CreateTopicsResponse());
        }
        assertThat(requests).hasSize(601).doesNotHaveDuplicates();
    }

    @Test
    void securedClusterStopsAtTheMetadataLimit() {
        String limit = "odradek.metadata.max.bytes=100000";
        creation(
                        limit,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .create(client, names(100));
        assertThat(requests).hasSize((int) (100_000 / MetadataWeight.ofTopic(1)));

        requests.clear();
        creation(limit).create(client, names(100));
        assertThat(requests).hasSize(100);
    }

    @Test
    void topicsOfAStreamsGroupCountTowardTheMetadataLimit() {
        TopicCreation limited =
                creation(
                        "odradek.metadata.max.bytes=100000",
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        var responses = new ArrayList<CreateTopicsResponse>();
        for (String name : List.of("first", "second")) {
            limited.createForGroup(
                    client,
                    new CreateTopicsRequest().topics(List.of(topic(name).numPartitions(20))),
                    responses::add);
        }

        assertThat(requests).hasSize(1);
        assertThat(responses.getFirst().topics().getFirst().errorMessage())
                .contains("odradek.metadata.max.bytes");
    }

    private static Set<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "t" + i).collect(Collectors.toSet());
    }

    @Test
    void leavesTheirTopicsToTieredStorageAndTheRegistry() {
        creation("odradek.registry.listener=http://:0")
                .create(client, Set.of("__remote_log_metadata", "_schemas"));

        assertThat(requests).isEmpty();
    }

    @Test
    void explicitBrokerDefaultsOverrideControllerDefaults() {
        creation("num.partitions=5", "default.replication.factor=3").create(client, Set.of("a"));
        assertThat(requests.getLast().topics())
                .containsExactly(topic("a").numPartitions(5).replicationFactor((short) 3));

        creation("num.partitions=1").create(client, Set.of("b"));
        assertThat(requests.getLast().topics())
                .containsExactly(topic("b").numPartitions(1).replicationFactor((short) -1));
    }

    private static CreatableTopic topic(String name) {
        return new CreatableTopic().name(name);
    }

    @Test
    void createsOnlyInternalTopicsWhenAutoCreationIsDisabled() {
        var off = creation("auto.create.topics.enable=false");
        off.create(client, Set.of("a"));
        assertThat(requests).isEmpty();

        off.createTopic(CoordinatorType.GROUP);
        assertThat(requests).hasSize(1);
    }

    @Test
    void createsOffsetsTopicFromSettings() {
        creation.createTopic(CoordinatorType.GROUP);

        var topic = requests.getFirst().topics().getFirst();
        assertThat(topic.numPartitions()).isEqualTo(50);
        assertThat(topic.replicationFactor()).isEqualTo((short) 1);
        assertThat(topic.configs())
                .contains(
                        new CreatableTopicConfig().name("cleanup.policy").value("compact"),
                        new CreatableTopicConfig().name("segment.bytes").value("104857600"));
    }

    @Test
    void createsShareStateTopicFromSettings() {
        creation(
                        "share.coordinator.state.topic.replication.factor=3",
                        "share.coordinator.state.topic.min.isr=2")
                .create(client, Set.of("__share_group_state"));

        var topic = requests.getFirst().topics().getFirst();
        assertThat(topic.numPartitions()).isEqualTo(50);
        assertThat(topic.replicationFactor()).isEqualTo((short) 3);
        assertThat(topic.configs())
                .containsExactlyInAnyOrder(
                        new CreatableTopicConfig().name("cleanup.policy").value("delete"),
                        new CreatableTopicConfig().name("compression.type").value("producer"),
                        new CreatableTopicConfig().name("retention.ms").value("-1"),
                        new CreatableTopicConfig().name("min.insync.replicas").value("2"),
                        new CreatableTopicConfig().name("segment.bytes").value("104857600"));
    }

    @ParameterizedTest
    @ValueSource(strings = {OFFSETS, "__transaction_state", "__share_group_state"})
    void quickStartNodeCreatesInternalTopicsWithOneReplica(String name) {
        creation().create(client, Set.of(name));

        var topic = requests.getFirst().topics().getFirst();
        assertThat(topic.replicationFactor()).isEqualTo((short) 1);
        assertThat(topic.configs())
                .filteredOn(config -> config.name().equals("min.insync.replicas"))
                .allMatch(config -> "1".equals(config.value()));
    }

    @Test
    void createsTransactionStateTopicFromSettings() {
        creation("transaction.state.log.min.isr=1").createTopic(CoordinatorType.TRANSACTION);

        var topic = requests.getFirst().topics().getFirst();
        assertThat(topic.name()).isEqualTo("__transaction_state");
        assertThat(topic.numPartitions()).isEqualTo(50);
        assertThat(topic.configs())
                .containsExactlyInAnyOrder(
                        new CreatableTopicConfig().name("cleanup.policy").value("compact"),
                        new CreatableTopicConfig().name("compression.type").value("uncompressed"),
                        new CreatableTopicConfig()
                                .name("unclean.leader.election.enable")
                                .value("false"),
                        new CreatableTopicConfig().name("min.insync.replicas").value("1"),
                        new CreatableTopicConfig().name("segment.bytes").value("104857600"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a/b", "ä", "a b"})
    void reportsInvalidTopicName(String name) {
        assertThat(creation.errorFor(name)).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(creation.errorFor("a".repeat(250))).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(creation.errorFor("a".repeat(249)))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void locatesCoordinatorAtPartitionLeaderOnRequestedListener() {
        assertThat(creation.locate(CoordinatorType.GROUP, 0, "PLAINTEXT"))
                .isInstanceOf(LookupResult.NoTopic.class);
        var id = new Uuid(5, 5);
        cluster.broker(1, "PLAINTEXT")
                .topic(OFFSETS, id)
                .partition(id, 0, 1, List.of(1))
                .partition(id, 1, 7, List.of(7));

        assertThat(creation.locate(CoordinatorType.GROUP, 0, "PLAINTEXT"))
                .isInstanceOfSatisfying(
                        LookupResult.Found.class,
                        at -> assertThat(at.toString()).contains("host1").contains("9092"));
        assertThat(creation.locate(CoordinatorType.GROUP, 0, "OTHER"))
                .isInstanceOf(LookupResult.NoLeader.class);
        assertThat(creation.locate(CoordinatorType.GROUP, 1, "PLAINTEXT"))
                .isInstanceOf(LookupResult.NoLeader.class);
        assertThat(creation.locate(CoordinatorType.GROUP, 2, "PLAINTEXT"))
                .isInstanceOf(LookupResult.NoLeader.class);
    }
}
