package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.net.RawClient;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeClusterRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.example.UserAuthorizers;
import org.example.UserPrincipals;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a whole node with a custom authorizer.
class CustomAuthorizerTest {
    @TempDir Path root;

    private RunningNode node(Class<?> authorizer) throws IOException {
        return new RunningNode(root)
                .with("authorizer.class.name", authorizer.getName())
                .with("allow.everyone.if.no.acl.found", "true")
                .format();
    }

    private static ErrorCode create(RunningNode node, String topic) throws IOException {
        var request = new CreateTopicsRequest().timeoutMs(10_000);
        request.topics()
                .add(
                        new CreateTopicsRequest.CreatableTopic()
                                .name(topic)
                                .numPartitions(1)
                                .replicationFactor((short) 1));
        var result = node.call(Apis.CREATE_TOPICS, 7, request).topics().getFirst();
        return ErrorCode.of(result.errorCode());
    }

    private static ErrorCode produce(RunningNode node, String topic) throws IOException {
        byte[] value = "v".getBytes(StandardCharsets.UTF_8);
        return ErrorCode.of(
                node.produce(topic, 0, System.currentTimeMillis(), null, value).errorCode());
    }

    private static List<String> listed(RunningNode node) throws IOException {
        return node.call(Apis.METADATA, 12, new MetadataRequest().topics(null)).topics().stream()
                .map(MetadataResponseTopic::name)
                .map(String::valueOf)
                .toList();
    }

    @Test
    void customAuthorizerDecidesAndItsFailureDeniesAccess() throws Exception {
        try (RunningNode node = node(UserAuthorizers.ByName.class).start()) {
            assertThat(create(node, "open")).isEqualTo(ErrorCode.NONE);
            assertThat(create(node, "other")).isEqualTo(ErrorCode.NONE);
            assertThat(create(node, "secret")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(create(node, "broken")).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
            assertThat(listed(node)).containsExactlyInAnyOrder("open", "other");
            assertThat(System.getProperty("org.example.lists")).isNotEqualTo("0");

            assertThat(produce(node, "open")).isEqualTo(ErrorCode.NONE);
            assertThat(produce(node, "secret")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(produce(node, "broken")).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
            assertThat(ErrorCode.of(node.fetch("open", 0, 0).errorCode()))
                    .isEqualTo(ErrorCode.NONE);
            assertThat(ErrorCode.of(node.fetch("secret", 0, 0).errorCode()))
                    .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(ErrorCode.of(node.fetch("broken", 0, 0).errorCode()))
                    .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);

            var rules = new CreateAclsRequest();
            rules.creations().add(denial());
            var rejected = node.call(Apis.CREATE_ACLS, 3, rules).results().getFirst();
            assertThat(ErrorCode.of(rejected.errorCode()))
                    .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    @Test
    void startupFailsIfAuthorizerNeverBecomesReady() throws Exception {
        RunningNode node = node(UserAuthorizers.NeverReady.class);

        assertThatThrownBy(node::start)
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining(
                        "authorizer.class.name=org.example.UserAuthorizers$NeverReady failed to"
                                + " become ready for listener PLAINTEXT:"
                                + " java.lang.IllegalStateException: no rules found");
        node.stop();
    }

    @Test
    void startupFailsIfAuthorizerReturnsNullFuture() throws Exception {
        RunningNode node = node(UserAuthorizers.ReturnsNull.class);

        assertThatThrownBy(node::start)
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("authorizer.class.name")
                .hasMessageContaining("org.example.UserAuthorizers$ReturnsNull")
                .hasMessageContaining(
                        "its start() must return a future for listener CONTROLLER, not null");
        node.stop();
    }

    @Test
    void startupFailsIfAuthorizerThrowsError() throws Exception {
        RunningNode node = node(UserAuthorizers.ReturnsBrokenFutures.class);

        assertThatThrownBy(node::start)
                .isInstanceOf(ExecutionException.class)
                .hasMessageEndingWith(
                        "authorizer.class.name=org.example.UserAuthorizers$ReturnsBrokenFutures"
                                + " failed to start: java.lang.AssertionError: not finished");
        node.stop();
    }

    @Test
    void clientsAreServedOnceTheControllersAuthorizerIsReady() throws Exception {
        var rules = new CompletableFuture<Void>();
        System.getProperties().put(UserAuthorizers.Late.RULES, rules);
        try (RunningNode node = node(UserAuthorizers.Late.class)) {
            node.startAsync();
            assertThatThrownBy(() -> node.awaitStarted(1_000)).isInstanceOf(TimeoutException.class);

            rules.complete(null);
            node.awaitStarted();
            assertThat(create(node, "orders")).isEqualTo(ErrorCode.NONE);
        } finally {
            System.getProperties().remove(UserAuthorizers.Late.RULES);
        }
    }

    /// The controller listener must stay responsive, because it receives votes and heartbeats.
    @Test
    void blockedBrokerAuthorizationsDoNotBlockController() throws Exception {
        var calls = new Semaphore(0);
        var end = new CountDownLatch(1);
        System.getProperties().put(UserAuthorizers.Hanging.QUESTIONS, calls);
        System.getProperties().put(UserAuthorizers.Hanging.END, end);
        List<RawClient> clients = new ArrayList<>();
        try (RunningNode node = node(UserAuthorizers.Hanging.class).start()) {
            var topic = new MetadataRequest.MetadataRequestTopic().name("hanging");
            var request = new MetadataRequest().topics(List.of(topic));
            for (int i = 0; i < 20; i++) {
                var client = new RawClient(node.port("PLAINTEXT"));
                clients.add(client);
                client.send(Apis.METADATA, 12, 1, request);
            }
            assertThat(calls.tryAcquire(16, 30, TimeUnit.SECONDS)).isTrue();

            var controller = new RawClient(node.port("CONTROLLER"));
            clients.add(controller);
            controller.send(Apis.DESCRIBE_CLUSTER, 1, 1, describesControllers());
            // It does not matter whether the controller has registered yet.
            assertThat(controller.receive(Apis.DESCRIBE_CLUSTER, 1, 1).errorCode())
                    .isIn(ErrorCode.NONE.code(), ErrorCode.LEADER_NOT_AVAILABLE.code());

            end.countDown();
            for (RawClient client : clients.subList(0, 20)) {
                client.receive(Apis.METADATA, 12, 1);
            }
        } finally {
            end.countDown();
            for (RawClient client : clients) {
                client.close();
            }
            System.getProperties().remove(UserAuthorizers.Hanging.QUESTIONS);
            System.getProperties().remove(UserAuthorizers.Hanging.END);
        }
    }

    private static DescribeClusterRequest describesControllers() {
        return new DescribeClusterRequest().endpointType((byte) 2);
    }

    private static AclCreation denial() {
        return new AclCreation()
                .resourceType(ResourceType.TOPIC.code())
                .resourceName("ord")
                .resourcePatternType(PatternType.PREFIXED.code())
                .principal("User:*")
                .host("*")
                .operation(AclOperation.WRITE.code())
                .permissionType(PermissionType.DENY.code());
    }

    /// The subclass stores its ACLs in the cluster metadata, as `StandardAuthorizer` does.
    @Test
    void supportsSubclassOfStandardAuthorizer() throws Exception {
        try (RunningNode node = node(UserAuthorizers.Stricter.class).start()) {
            assertThat(create(node, "secret")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(create(node, "orders")).isEqualTo(ErrorCode.NONE);
            assertThat(produce(node, "orders")).isEqualTo(ErrorCode.NONE);

            var rules = new CreateAclsRequest();
            rules.creations().add(denial());
            var created = node.call(Apis.CREATE_ACLS, 3, rules).results().getFirst();
            assertThat(ErrorCode.of(created.errorCode())).isEqualTo(ErrorCode.NONE);
            assertThat(produce(node, "orders")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(described(node)).containsExactly("ord");

            node.restart();
            assertThat(produce(node, "orders")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

            var deletion = new DeleteAclsRequest();
            deletion.filters()
                    .add(
                            new DeleteAclsRequest.DeleteAclsFilter()
                                    .resourceTypeFilter(ResourceType.ANY.code())
                                    .resourceNameFilter(null)
                                    .patternTypeFilter(PatternType.ANY.code())
                                    .principalFilter(null)
                                    .hostFilter(null)
                                    .operation(AclOperation.ANY.code())
                                    .permissionType(PermissionType.ANY.code()));
            var deleted = node.call(Apis.DELETE_ACLS, 3, deletion).filterResults().getFirst();
            assertThat(deleted.matchingAcls()).hasSize(1);
            assertThat(produce(node, "orders")).isEqualTo(ErrorCode.NONE);
            assertThat(described(node)).isEmpty();
        }
    }

    /// Covers authorization on both the broker and the controller.
    @Test
    void authorizerReceivesPrincipalsFromCustomBuilder() throws Exception {
        RunningNode node =
                new RunningNode(root)
                        .with("authorizer.class.name", UserPrincipals.ByBadge.class.getName())
                        .with("principal.builder.class", UserPrincipals.ByAddress.class.getName())
                        .format();
        try (RunningNode running = node.start()) {
            assertThat(create(running, "orders")).isEqualTo(ErrorCode.NONE);
            assertThat(produce(running, "orders")).isEqualTo(ErrorCode.NONE);
            assertThat(listed(running)).containsExactly("orders");
        }
    }

    @Test
    void closesConnectionIfPrincipalBuilderFails() throws Exception {
        RunningNode node =
                new RunningNode(root)
                        .with("principal.builder.class", UserPrincipals.Broken.class.getName())
                        .format();
        try (RunningNode running = node.start()) {
            assertThatThrownBy(() -> listed(running))
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    private static List<String> described(RunningNode node) throws IOException {
        var all =
                new DescribeAclsRequest()
                        .resourceTypeFilter(ResourceType.ANY.code())
                        .resourceNameFilter(null)
                        .patternTypeFilter(PatternType.ANY.code())
                        .principalFilter(null)
                        .hostFilter(null)
                        .operation(AclOperation.ANY.code())
                        .permissionType(PermissionType.ANY.code());
        return node.call(Apis.DESCRIBE_ACLS, 3, all).resources().stream()
                .map(resource -> resource.resourceName())
                .toList();
    }
}
