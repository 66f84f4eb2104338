package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.acl.Action;
import dev.odradek.broker.security.acl.AuthorizerPlugin;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/// Calls a custom authorizer the way Kafka's broker or controller does. If the authorizer fails,
/// the request is rejected. Source: Kafka 4.3.1 AuthHelper, AclApis, EndpointReadyFutures.
final class KafkaAuthorizer implements AuthorizerPlugin {
    private final Plugin<Authorizer> plugin;
    private final BrokerConfig config;
    private final Optional<MetadataAcls> stored;
    private final AclRequests rules;
    private final AtomicLong changeCounter = new AtomicLong();

    KafkaAuthorizer(Plugin<Authorizer> plugin, BrokerConfig config) {
        this.plugin = plugin;
        this.config = config;
        this.stored = MetadataAcls.of(plugin);
        this.rules = new AclRequests(plugin, config);
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    /// Returns a new value on every call. A custom authorizer does not report changes, so each
    /// fetch must be authorized again.
    @Override
    public long changeCount() {
        return changeCounter.incrementAndGet();
    }

    @Override
    public boolean allows(Client client, Action action) {
        return allows(client, List.of(action)).getFirst();
    }

    @Override
    public List<Boolean> allows(Client client, List<Action> actions) {
        if (actions.isEmpty()) {
            return List.of();
        }
        List<org.apache.kafka.server.authorizer.Action> kafkaActions =
                actions.stream().map(KafkaAuthorizer::question).toList();
        var context = AuthorizerRequestContext.of(client, config);
        List<AuthorizationResult> results =
                call(
                        "authorize()",
                        context,
                        authorizer -> authorizer.authorize(context, kafkaActions));
        if (results == null || results.size() != actions.size()) {
            throw failure(
                    "authorize()",
                    context,
                    new IllegalStateException(
                            "it must return one result for each of the "
                                    + actions.size()
                                    + " actions"));
        }
        return results.stream().map(AuthorizationResult.ALLOWED::equals).toList();
    }

    private static org.apache.kafka.server.authorizer.Action question(Action action) {
        return new org.apache.kafka.server.authorizer.Action(
                org.apache.kafka.common.acl.AclOperation.fromCode(action.operation().code()),
                new ResourcePattern(type(action.resource()), action.name(), PatternType.LITERAL),
                action.referenceCount(),
                action.purpose() != Action.Purpose.DESCRIPTION,
                action.purpose() == Action.Purpose.ACCESS);
    }

    private static org.apache.kafka.common.resource.ResourceType type(ResourceType type) {
        return org.apache.kafka.common.resource.ResourceType.fromCode(type.code());
    }

    @Override
    public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
        var context = AuthorizerRequestContext.of(client, config);
        return AuthorizationResult.ALLOWED
                == call(
                        "authorizeByResourceType()",
                        context,
                        authorizer ->
                                authorizer.authorizeByResourceType(
                                        context,
                                        org.apache.kafka.common.acl.AclOperation.fromCode(
                                                operation.code()),
                                        type(resource)));
    }

    private <R> R call(
            String method, AuthorizerRequestContext context, Function<Authorizer, R> question) {
        try {
            return plugin.call(question);
        } catch (RuntimeException | Error e) {
            throw failure(method, context, e);
        }
    }

    private AuthorizerFailedException failure(
            String method, AuthorizerRequestContext context, Throwable cause) {
        plugin.logFailure(method, "requests such as " + context + " are rejected", cause);
        return new AuthorizerFailedException(plugin + " failed");
    }

    @Override
    public Map<String, CompletionStage<Void>> start(Node node) {
        List<Endpoint> endpoints =
                node.listeners().stream().map(KafkaAuthorizer::endpoint).toList();
        Map<Endpoint, ? extends CompletionStage<Void>> ready;
        try {
            ready = plugin.call(authorizer -> authorizer.start(new ServerInfo(node, endpoints)));
        } catch (RuntimeException | Error e) {
            throw InvalidSettingException.external(
                    plugin + " cannot be used: its start() failed: " + Plugin.describe(e));
        }
        if (ready == null || !endpoints.containsAll(ready.keySet())) {
            throw new InvalidSettingException(
                    plugin
                            + " cannot be used: its start() must return a map of the endpoints"
                            + " that it was given, not "
                            + ready);
        }
        Map<String, CompletionStage<Void>> byListener = new HashMap<>();
        ready.forEach((endpoint, stage) -> {
            if (stage == null) {
                throw new InvalidSettingException(
                        plugin
                                + " cannot be used: its start() must return a future for"
                                + " listener "
                                + endpoint.listener()
                                + ", not null");
            }
            byListener.put(endpoint.listener(), stage);
        });
        return byListener;
    }

    private static Endpoint endpoint(Listener listener) {
        return new Endpoint(
                listener.name(),
                SecurityProtocol.forName(listener.protocol().name()),
                listener.host(),
                listener.port());
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        stored.ifPresent(aclStore -> aclStore.onImage(delta, image));
    }

    @Override
    public void setAclMutator(AclMutator acls) {
        stored.ifPresent(aclStore -> aclStore.changeBy(acls));
    }

    @Override
    public DescribeAclsResponse describe(DescribeAclsRequest request) {
        return rules.describe(request);
    }

    @Override
    public void create(
            Client client, CreateAclsRequest request, Consumer<CreateAclsResponse> reply) {
        rules.create(client, request, reply);
    }

    @Override
    public void delete(
            Client client, DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply) {
        rules.delete(client, request, reply);
    }
}
