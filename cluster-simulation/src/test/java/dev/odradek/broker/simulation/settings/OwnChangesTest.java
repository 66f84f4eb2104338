package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a request sees the metadata changes of the earlier requests of its connection, on
/// the active controller's node, on another voter, and on a broker that only observes the quorum.
class OwnChangesTest extends SettingsFixture {
    private static final int CHANGES = 10;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nextRequestSeesChange(int controllers) {
        launch(setup(controllers, 4, ""));
        createTopic(TOPIC, 1, 1);

        for (int nodeId = 1; nodeId <= 4; nodeId++) {
            RawConnection connection = connect(nodeId);
            for (int i = 0; i < CHANGES; i++) {
                String value = String.valueOf(100_000 + nodeId * CHANGES + i);
                assertSeen(connection, ConfigResource.topic(TOPIC), "max.message.bytes", value);
                assertSeen(connection, ConfigResource.broker(nodeId), "message.max.bytes", value);
            }
            assertCreationAndDeletionSeen(connection, "created-on-" + nodeId);
        }
    }

    private void assertCreationAndDeletionSeen(RawConnection connection, String name) {
        var topic = new CreatableTopic().name(name).numPartitions(1).replicationFactor((short) 1);
        call(connection, Apis.CREATE_TOPICS, 7, new CreateTopicsRequest().topics(List.of(topic)));
        assertThat(topics(connection)).containsExactlyInAnyOrder(TOPIC, name);

        call(
                connection,
                Apis.DELETE_TOPICS,
                5,
                new DeleteTopicsRequest().topicNames(List.of(name)));
        assertThat(topics(connection)).containsExactly(TOPIC);
    }

    private List<@Nullable String> topics(RawConnection connection) {
        return call(connection, Apis.METADATA, 12, new MetadataRequest().topics(null))
                .topics()
                .stream()
                .<@Nullable String>map(MetadataResponseTopic::name)
                .toList();
    }

    private void assertSeen(
            RawConnection connection, ConfigResource resource, String name, String value) {
        var change =
                new AlterConfigsResource()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .configs(List.of(new AlterableConfig().name(name).value(value)));
        var request = new IncrementalAlterConfigsRequest().resources(List.of(change));
        long startMs = nowMs();
        var response = call(connection, Apis.INCREMENTAL_ALTER_CONFIGS, 1, request);

        // The broker must not learn of the commit only when its fetch expires, after 500 ms.
        assertThat(nowMs() - startMs).isLessThan(100);
        assertError(response.responses().getFirst().errorCode(), ErrorCode.NONE);
        assertThat(describe(connection, resource, name)).as("%s", resource).isEqualTo(value);
    }

    private @Nullable String describe(
            RawConnection connection, ConfigResource resource, String name) {
        var query =
                new DescribeConfigsResource()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .configurationKeys(List.of(name));
        var request = new DescribeConfigsRequest().resources(List.of(query));
        var result = call(connection, Apis.DESCRIBE_CONFIGS, 4, request).results().getFirst();
        return result.configs().getFirst().value();
    }
}
