package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ProduceRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The clients of these tests have permissions on the cluster only.
class TieringPermissionsTest {
    private static final short PRODUCE_BY_NAME = 12;

    private static <Q extends Message, R extends Message> CheckedRequest<Q, R> checked(
            Set<AclOperation> onCluster,
            ListenerRole role,
            Api<Q, R> api,
            short version,
            Q request) {
        var authorizer =
                new Authorizer() {
                    @Override
                    public boolean allows(Client client, Action action) {
                        return action.resource() == ResourceType.CLUSTER
                                && onCluster.contains(action.operation());
                    }

                    @Override
                    public boolean allowsAny(
                            Client client, AclOperation operation, ResourceType resource) {
                        return false;
                    }

                    @Override
                    public long changeCount() {
                        return 0;
                    }
                };
        var checked =
                new CheckedRequest<>(
                        api,
                        version,
                        request,
                        authorizer,
                        new Client(
                                Principal.ANONYMOUS,
                                InetAddress.getLoopbackAddress(),
                                api.key(),
                                null),
                        new CheckedRequest.Cluster(
                                ClusterImage.EMPTY, false, ForeignRegistry.NONE));
        checked.check(Rules.of(role, api));
        return checked;
    }

    private static boolean mayProduce(AclOperation onCluster, String topic) {
        var request = new ProduceRequest().acks((short) -1);
        request.topicData().add(new ProduceRequest.TopicProduceData().name(topic));
        checked(Set.of(onCluster), ListenerRole.BROKER, Apis.PRODUCE, PRODUCE_BY_NAME, request);
        return !request.topicData().isEmpty();
    }

    @Test
    void clusterActionPermitsWritesToTheMetadataTopicOnly() {
        assertThat(mayProduce(AclOperation.CLUSTER_ACTION, InternalTopics.REMOTE_LOG_METADATA))
                .isTrue();
        assertThat(mayProduce(AclOperation.CLUSTER_ACTION, "orders")).isFalse();
        assertThat(mayProduce(AclOperation.DESCRIBE, InternalTopics.REMOTE_LOG_METADATA)).isFalse();
    }

    @Test
    void clusterActionDoesNotPermitDeletingItsRecords() {
        var request = new DeleteRecordsRequest();
        request.topics()
                .add(
                        new DeleteRecordsRequest.DeleteRecordsTopic()
                                .name(InternalTopics.REMOTE_LOG_METADATA));

        checked(
                Set.of(AclOperation.CLUSTER_ACTION),
                ListenerRole.BROKER,
                Apis.DELETE_RECORDS,
                Apis.DELETE_RECORDS.highestVersion(),
                request);

        assertThat(request.topics()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CLUSTER_ACTION, 2, true", "CLUSTER_ACTION, -1, false", "DESCRIBE, 2, false"})
    void clusterActionPermitsAFollowerToListOffsets(
            AclOperation onCluster, int replicaId, boolean isAllowed) {
        var request = new ListOffsetsRequest().replicaId(replicaId);
        request.topics().add(new ListOffsetsRequest.ListOffsetsTopic().name("orders"));

        checked(
                Set.of(onCluster),
                ListenerRole.BROKER,
                Apis.LIST_OFFSETS,
                Apis.LIST_OFFSETS.highestVersion(),
                request);

        assertThat(request.topics()).hasSize(isAllowed ? 1 : 0);
    }

    private static @Nullable CreateTopicsResponse restoreError(AclOperation... onCluster) {
        var request = new CreateTopicsRequest();
        request.topics()
                .add(
                        new CreatableTopic()
                                .name("t")
                                .configs(
                                        List.of(
                                                new CreatableTopicConfig()
                                                        .name(TopicRestore.CONFIG)
                                                        .value("x"))));
        return checked(
                        Set.of(onCluster),
                        ListenerRole.CONTROLLER,
                        Apis.CREATE_TOPICS,
                        Apis.CREATE_TOPICS.highestVersion(),
                        request)
                .errorResponse();
    }

    @Test
    void restoringATopicNeedsAlterOnTheCluster() {
        assertThat(restoreError(AclOperation.CREATE))
                .isNotNull()
                .matches(response ->
                        response.hasErrorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()));
        assertThat(restoreError(AclOperation.CREATE, AclOperation.ALTER)).isNull();
    }
}
