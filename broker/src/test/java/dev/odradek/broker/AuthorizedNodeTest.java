package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a whole node with an authorizer whose ACLs change between requests.
class AuthorizedNodeTest {
    private static final String TOPIC = "orders";

    @TempDir Path root;
    private RunningNode node;

    @BeforeEach
    void prepare() {
        node =
                new RunningNode(root)
                        .with(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                        .with("super.users", "User:admin")
                        .with("allow.everyone.if.no.acl.found", "true");
    }

    private void createTopic() throws IOException {
        var request = new CreateTopicsRequest().timeoutMs(10_000);
        request.topics()
                .add(
                        new CreateTopicsRequest.CreatableTopic()
                                .name(TOPIC)
                                .numPartitions(1)
                                .replicationFactor((short) 1));
        var result = node.call(Apis.CREATE_TOPICS, 7, request).topics().getFirst();
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
    }

    private void createAcl(PermissionType permission, AclOperation operation) throws IOException {
        var request = new CreateAclsRequest();
        request.creations()
                .add(
                        new CreateAclsRequest.AclCreation()
                                .resourceType(ResourceType.TOPIC.code())
                                .resourceName("ord")
                                .resourcePatternType(PatternType.PREFIXED.code())
                                .principal("User:*")
                                .host(AclEntry.WILDCARD)
                                .operation(operation.code())
                                .permissionType(permission.code()));
        var result = node.call(Apis.CREATE_ACLS, 3, request).results().getFirst();
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
    }

    private void deleteAcl(AclOperation operation) throws IOException {
        var request = new DeleteAclsRequest();
        request.filters()
                .add(
                        new DeleteAclsRequest.DeleteAclsFilter()
                                .resourceTypeFilter(ResourceType.ANY.code())
                                .resourceNameFilter(TOPIC)
                                .patternTypeFilter(PatternType.MATCH.code())
                                .principalFilter(null)
                                .hostFilter(null)
                                .operation(operation.code())
                                .permissionType(PermissionType.ANY.code()));
        var result = node.call(Apis.DELETE_ACLS, 3, request).filterResults().getFirst();
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
        assertThat(result.matchingAcls()).hasSize(1);
    }

    private ErrorCode produce() throws IOException {
        byte[] value = "v".getBytes(StandardCharsets.UTF_8);
        return ErrorCode.of(
                node.produce(TOPIC, 0, System.currentTimeMillis(), null, value).errorCode());
    }

    @Test
    void revokedReadPermissionAppliesWithinFetchSession() throws Exception {
        try (var running = node.format().start()) {
            createTopic();
            assertThat(produce()).isEqualTo(ErrorCode.NONE);
            FetchResponse session = openFetchSession();
            assertThat(error(session)).isEqualTo(ErrorCode.NONE);

            createAcl(PermissionType.ALLOW, AclOperation.ALL);
            createAcl(PermissionType.DENY, AclOperation.READ);
            assertThat(error(next(session, 1))).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(produce()).isEqualTo(ErrorCode.NONE);

            deleteAcl(AclOperation.READ);
            assertThat(error(next(session, 2))).isEqualTo(ErrorCode.NONE);
            assertThat(running.bugs).isEmpty();
        }
    }

    private FetchResponse openFetchSession() throws IOException {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        topic.partitions()
                .add(new FetchRequest.FetchPartition().fetchOffset(1).partitionMaxBytes(1_000));
        var first = new FetchRequest().maxBytes(1_000).sessionEpoch(0);
        first.topics().add(topic);
        return node.call(Apis.FETCH, 12, first);
    }

    private FetchResponse next(FetchResponse session, int epoch) throws IOException {
        return node.call(
                Apis.FETCH,
                12,
                new FetchRequest()
                        .maxBytes(1_000)
                        .sessionId(session.sessionId())
                        .sessionEpoch(epoch));
    }

    private static ErrorCode error(FetchResponse response) {
        return ErrorCode.of(response.responses().getFirst().partitions().getFirst().errorCode());
    }

    @Test
    void metadataOmitsTopicWithoutDescribePermission() throws Exception {
        try (var running = node.format().start()) {
            createTopic();
            createAcl(PermissionType.DENY, AclOperation.DESCRIBE);

            assertThat(running.call(Apis.METADATA, 12, new MetadataRequest().topics(null)).topics())
                    .isEmpty();
            var topic = new MetadataRequest.MetadataRequestTopic().name(TOPIC);
            var named = new MetadataRequest().topics(new ArrayList<>(List.of(topic)));
            assertThat(running.call(Apis.METADATA, 0, named).topics())
                    .extracting(result -> ErrorCode.of(result.errorCode()))
                    .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void aclsSurviveRestart() throws Exception {
        try (var running = node.format().start()) {
            createTopic();
            createAcl(PermissionType.ALLOW, AclOperation.READ);
            running.restart();

            assertThat(produce()).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            var all =
                    new DescribeAclsRequest()
                            .resourceTypeFilter(ResourceType.ANY.code())
                            .resourceNameFilter(null)
                            .patternTypeFilter(PatternType.ANY.code())
                            .principalFilter(null)
                            .hostFilter(null)
                            .operation(AclOperation.ANY.code())
                            .permissionType(PermissionType.ANY.code());
            assertThat(running.call(Apis.DESCRIBE_ACLS, 3, all).resources())
                    .singleElement()
                    .satisfies(resource -> {
                        assertThat(resource.resourceName()).isEqualTo("ord");
                        assertThat(resource.acls()).hasSize(1);
                    });
        }
    }
}
