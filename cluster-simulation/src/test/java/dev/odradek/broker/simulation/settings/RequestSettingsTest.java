package dev.odradek.broker.simulation.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterClientQuotasRequest.OpData;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DescribeTopicPartitionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import java.util.List;
import java.util.stream.IntStream;
import org.example.OneByteQuota;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of topic creation, request limits and quotas do.
class RequestSettingsTest extends SettingsFixture {
    @Test
    void createsTopicWithDefaultCounts() {
        startReplicated("num.partitions=4 default.replication.factor=2");
        create(new CreatableTopic().name("new").numPartitions(-1).replicationFactor((short) -1));
        run(100);
        assertThat(topic("new").partitions().values())
                .hasSize(4)
                .allMatch(each -> each.replicas().size() == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void createsRequestedTopicIfEnabled(boolean isEnabled) {
        start("auto.create.topics.enable=" + isEnabled);
        call(
                1,
                Apis.METADATA,
                new MetadataRequest()
                        .allowAutoTopicCreation(true)
                        .topics(List.of(new MetadataRequestTopic().name("new"))));
        run(1_000);
        assertThat(node(1).image().topics().topic("new") != null).isEqualTo(isEnabled);
    }

    @Test
    void rejectsTopicDeletion() {
        start("delete.topic.enable=false");
        var request = new DeleteTopicsRequest().timeoutMs(1_000).topicNames(List.of(TOPIC));
        assertError(
                call(1, Apis.DELETE_TOPICS, 5, request).responses().getFirst().errorCode(),
                ErrorCode.TOPIC_DELETION_DISABLED);
    }

    @Test
    void advertisesIdAndAddress() {
        ClusterSetup setup =
                setup(1, 1, "broker.id=1 advertised.listeners=PLAINTEXT://public:1234");
        setup.isUnset = setup.isUnset.or("node.id"::equals);
        launch(setup);
        assertThat(call(1, Apis.METADATA, new MetadataRequest()).brokers())
                .extracting(each -> each.nodeId() + "@" + each.host() + ":" + each.port())
                .containsExactly("1@public:1234");
    }

    @Test
    void servesEachNodeInItsRoleAtItsAddress() {
        launch(setup(1, 2, ""));
        assertThat(call(2, Apis.METADATA, new MetadataRequest()).brokers())
                .extracting(each -> each.nodeId() + "@" + each.host() + ":" + each.port())
                .containsExactlyInAnyOrder("1@node1:9092", "2@node2:9092");
        assertThat(node(1).balancerStatus()).isNotNull();
        assertThat(node(2).balancerStatus()).isNull();
    }

    @Test
    void limitsFetchResponse() {
        start("fetch.max.bytes=2500");
        write(10, 1_000);
        assertThat(requireNonNull(fetch(fetchRequest(TOPIC, 0)).records()).sizeBytes())
                .isBetween(2_000, 2_500);
    }

    @Test
    void limitsFetchSessions() {
        start("max.incremental.fetch.session.cache.slots=2");
        assertThat(
                        IntStream.range(0, 4)
                                .map(_ ->
                                        call(
                                                        1,
                                                        Apis.FETCH,
                                                        12,
                                                        fetchRequest(TOPIC, 0).sessionEpoch(0))
                                                .sessionId())
                                .filter(id -> id != 0))
                .hasSize(2);
    }

    @Test
    void limitsDescribedPartitions() {
        start("max.request.partition.size.limit=3");
        createTopic("other", 5, 1);
        var response =
                call(1, Apis.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsRequest());
        assertThat(response.topics().getFirst().partitions()).hasSize(3);
        assertThat(response.nextCursor()).isNotNull();
    }

    @Test
    void subscribesMatchingClientsToMetrics() {
        start("telemetry.max.bytes=5000");
        for (String clientId : List.of("test", "other")) {
            var subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, clientId);
            alter(subscription, "match", "client_id=" + clientId);
            alter(subscription, "metrics", clientId + ".metrics");
            alter(subscription, "interval.ms", 7_000);
        }
        var response =
                call(1, Apis.GET_TELEMETRY_SUBSCRIPTIONS, new GetTelemetrySubscriptionsRequest());
        assertThat(response.requestedMetrics()).containsExactly("test.metrics");
        assertThat(response.pushIntervalMs()).isEqualTo(7_000);
        assertThat(response.telemetryMaxBytes()).isEqualTo(5_000);
    }

    @Test
    void throttlesProducerAfterOneWindowOfBytes() {
        start("quota.window.size.seconds=5");
        setQuota("producer_byte_rate", 10_000);
        assertThat(produceThrottleMs(40_000)).isZero();
        assertAbout(produceThrottleMs(40_000), 3_000);
    }

    private int produceThrottleMs(int bytes) {
        return call(1, Apis.PRODUCE, 12, produceRequest(0, batch("key", new byte[bytes])))
                .throttleTimeMs();
    }

    @Test
    void throttlesConsumer() {
        start("");
        write(1, 50_000);
        setQuota("consumer_byte_rate", 10_000);
        assertAbout(call(1, Apis.FETCH, 12, fetchRequest(TOPIC, 0)).throttleTimeMs(), 4_000);
    }

    /// The burst is the rate times the length of all windows.
    @Test
    void throttlesMutationsAfterBurst() {
        start("controller.quota.window.num=2 controller.quota.window.size.seconds=3");
        setQuota("controller_mutation_rate", 1);
        var topic = new CreatableTopic().numPartitions(10).replicationFactor((short) 1);
        create(topic.name("first"));
        assertAbout(create(topic.name("second")).throttleTimeMs(), 4_000);
    }

    private void setQuota(String name, double value) {
        var entry =
                new AlterClientQuotasRequest.EntryData()
                        .entity(
                                List.of(
                                        new AlterClientQuotasRequest.EntityData()
                                                .entityType("client-id")
                                                .entityName("test")))
                        .ops(List.of(new OpData().key(name).value(value)));
        var response =
                call(
                        1,
                        Apis.ALTER_CLIENT_QUOTAS,
                        new AlterClientQuotasRequest().entries(List.of(entry)));
        assertError(response.entries().getFirst().errorCode(), ErrorCode.NONE);
        run(100);
    }

    @Test
    void offersUnstableMetadataVersionIfEnabled() {
        start("unstable.feature.versions.enable=true");
        var request =
                new ApiVersionsRequest().clientSoftwareName("test").clientSoftwareVersion("1");
        assertThat(call(1, Apis.API_VERSIONS, 4, request).supportedFeatures())
                .anyMatch(each ->
                        each.name().equals(MetadataVersion.FEATURE_NAME)
                                && each.maxVersion() > MetadataVersion.LATEST_PRODUCTION.level());
    }

    @Test
    void throttlesByCustomQuota() {
        start("client.quota.callback.class=" + OneByteQuota.class.getName());

        assertThat(produceThrottleMs(100)).isPositive();
    }
}
