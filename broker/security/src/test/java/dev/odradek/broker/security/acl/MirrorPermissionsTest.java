package dev.odradek.broker.security.acl;

import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.controller.config.ConfigControl;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.ResourceType;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.Api;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.ProduceRequest;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorPermissionsTest {
    private static final Set<AclOperation> ALL = EnumSet.allOf(AclOperation.class);

    /// Has every permission but Alter on the cluster.
    private static final Allowing TENANT = new Allowing(ALL, false);

    private static final Allowing ADMINISTRATOR = new Allowing(ALL, true);
    private static final String ORDINARY = "retention.ms";

    private ClusterImage image = ClusterImage.EMPTY;

    private record Allowing(Set<AclOperation> onTopic, boolean altersCluster)
            implements Authorizer {
        @Override
        public boolean allows(Client client, Action action) {
            return action.resource() == ResourceType.TOPIC
                    ? onTopic.contains(action.operation())
                    : altersCluster || action.operation() != ALTER;
        }

        @Override
        public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
            return false;
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }

    /// Returns whether the request, or a part of it, reaches its handler.
    private <Q extends Message, R extends Message> boolean passes(
            Allowing user, ListenerRole role, Api<Q, R> api, int version, Q request) {
        var client =
                new Client(Principal.ANONYMOUS, InetAddress.getLoopbackAddress(), api.key(), null);
        var checked =
                new CheckedRequest<>(
                        api,
                        (short) version,
                        request,
                        user,
                        client,
                        new CheckedRequest.Cluster(image, false, ForeignRegistry.NONE));
        checked.check(Rules.of(role, api));
        return checked.errorResponse() == null;
    }

    private boolean mayProduce(Allowing user, int acks) {
        var request = new ProduceRequest().acks((short) acks);
        request.topicData().add(new ProduceRequest.TopicProduceData().name("t"));
        return passes(user, ListenerRole.BROKER, Apis.PRODUCE, 12, request)
                && !request.topicData().isEmpty();
    }

    private boolean mayCreate(Allowing user, String config) {
        var topic = new CreateTopicsRequest.CreatableTopic().name("t");
        topic.configs().add(new CreateTopicsRequest.CreatableTopicConfig().name(config));
        var request = new CreateTopicsRequest();
        request.topics().add(topic);
        return passes(user, ListenerRole.CONTROLLER, Apis.CREATE_TOPICS, 7, request);
    }

    private boolean mayAlter(Allowing user, String config, int operation) {
        var resource =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName("t");
        resource.configs()
                .add(
                        new IncrementalAlterConfigsRequest.AlterableConfig()
                                .name(config)
                                .configOperation((byte) operation));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        return passes(user, ListenerRole.CONTROLLER, Apis.INCREMENTAL_ALTER_CONFIGS, 1, request)
                && !request.resources().isEmpty();
    }

    private boolean mayReplace(Allowing user, String config) {
        var resource =
                new AlterConfigsRequest.AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName("t");
        resource.configs().add(new AlterConfigsRequest.AlterableConfig().name(config));
        var request = new AlterConfigsRequest();
        request.resources().add(resource);
        return passes(user, ListenerRole.CONTROLLER, Apis.ALTER_CONFIGS, 2, request)
                && !request.resources().isEmpty();
    }

    @Test
    void copyWriteNeedsWriteAndAlterOnTheTopicAndAlterOnTheCluster() {
        assertThat(mayProduce(new Allowing(Set.of(WRITE), false), -1)).isTrue();
        assertThat(mayProduce(TENANT, CopyWrite.ACKS)).isFalse();
        assertThat(mayProduce(new Allowing(Set.of(WRITE), true), CopyWrite.ACKS)).isFalse();
        assertThat(mayProduce(new Allowing(Set.of(ALTER), true), CopyWrite.ACKS)).isFalse();
        assertThat(mayProduce(new Allowing(Set.of(WRITE, ALTER), true), CopyWrite.ACKS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {TopicMirror.CONFIG, TopicRestore.CONFIG})
    void everyChangeOfTheStateNeedsAlterOnTheCluster(String config) {
        for (Allowing user : new Allowing[] {TENANT, ADMINISTRATOR}) {
            assertThat(mayCreate(user, config)).isEqualTo(user.altersCluster());
            assertThat(mayReplace(user, config)).isEqualTo(user.altersCluster());
            for (int operation = 0; operation < 4; operation++) {
                assertThat(mayAlter(user, config, operation)).isEqualTo(user.altersCluster());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TopicMirror.CONFIG, TopicRestore.CONFIG})
    void tenantChangesOtherConfigsUnlessThatDeletesTheState(String config) {
        assertThat(mayCreate(TENANT, ORDINARY)).isTrue();
        assertThat(mayReplace(TENANT, ORDINARY)).isTrue();

        var delta = new ImageDelta(image);
        delta.replay(ConfigControl.record(ConfigResource.topic("t"), config, "state"));
        image = delta.apply(image.provenance());

        assertThat(mayAlter(TENANT, ORDINARY, 0)).isTrue();
        assertThat(mayReplace(TENANT, ORDINARY)).isFalse();
        assertThat(mayReplace(ADMINISTRATOR, ORDINARY)).isTrue();
    }
}
