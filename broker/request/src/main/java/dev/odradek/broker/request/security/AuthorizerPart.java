package dev.odradek.broker.request.security;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.dispatch.ListenerControl;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.AdvertisedListeners;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.StartFailedException;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.PluggedAuthorizer;
import dev.odradek.broker.security.acl.StandardAuthorizer;
import dev.odradek.broker.security.assembly.SecurityPlugins;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/// The authorizer of a node: none, the standard one with the cluster's ACLs, or a custom class. As
/// in Kafka, each role of the node has its own instance of a custom class, and a listener opens
/// when that instance is ready for it.
public final class AuthorizerPart implements NodePart {
    /// Fragments for startup messages: what startup waits for, and what that requires.
    public static final String READY = "have its authorizer ready";

    public static final String NEEDS = "the futures of its start() to complete";

    /// The minimum number of concurrent calls to a custom authorizer, per role.
    private static final int WORKERS_MIN = 16;

    private final BrokerConfig config;
    private final String clusterId;
    private final ListenerControl network;
    private final ClusterMetadata metadata;
    private final List<MetadataPublisher.Subscriber> subscribers = new ArrayList<>();
    private final Map<ListenerRole, PluggedAuthorizer> plugged = new EnumMap<>(ListenerRole.class);

    /// One pool per role, so that calls that hang on broker listeners do not block votes and
    /// heartbeats on controller listeners.
    private final Map<ListenerRole, WorkerPool> workers = new EnumMap<>(ListenerRole.class);

    private final Authorization authorization;

    /// @throws InvalidSettingException if the custom authorizer class cannot be used
    public AuthorizerPart(NodeContext node, SecurityPlugins plugins) {
        LiveConfig live = node.live();
        this.config = node.config();
        this.clusterId = node.clusterId();
        this.network = node.listeners();
        this.metadata = node.metadata();
        BooleanSupplier createsTopics =
                () -> live.current().get(LogSettings.AUTO_CREATE_TOPICS_ENABLE);
        AuthorizerSettings standard = AuthorizerSettings.of(config);
        if (standard != null) {
            var authorizer = new StandardAuthorizer(standard);
            subscribers.add(authorizer::onImage);
            this.authorization =
                    Authorization.standard(authorizer, metadata.cluster()::image, createsTopics);
        } else if (config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty()) {
            this.authorization = Authorization.NONE;
        } else {
            for (ListenerRole role : roles(config)) {
                PluggedAuthorizer own = plugins.authorizer(config, role);
                subscribers.add(own::onImage);
                plugged.put(role, own);
                String name = role.name().toLowerCase(Locale.ROOT) + "-authorizer";
                int threads = Math.max(WORKERS_MIN, node.threads().blockingHandlerWork());
                workers.put(role, node.tasks().pool(name, threads));
            }
            this.authorization =
                    Authorization.custom(
                            this::pluggedAt, workers, metadata.cluster()::image, createsTopics);
        }
    }

    private static List<ListenerRole> roles(BrokerConfig config) {
        List<ListenerRole> roles = new ArrayList<>();
        if (config.isController()) {
            roles.add(ListenerRole.CONTROLLER);
        }
        if (config.isBroker()) {
            roles.add(ListenerRole.BROKER);
        }
        return roles;
    }

    private PluggedAuthorizer pluggedAt(ListenerRole role) {
        PluggedAuthorizer own = plugged.get(role);
        if (own == null) {
            throw new IllegalStateException("this node does not have the role " + role);
        }
        return own;
    }

    public Authorization authorization() {
        return authorization;
    }

    /// Wraps the controller in this process with authorization, for brokers and their clients.
    public ControllerChannel guard(ControllerChannel controller) {
        if (!authorization.isEnabled()) {
            return controller;
        }
        PluggedAuthorizer own = plugged.get(ListenerRole.CONTROLLER);
        if (own == null) {
            return new AuthorizedController(controller, authorization);
        }
        var rules = new RulesController(controller, own, authorization);
        own.changeBy(rules);
        return new AuthorizedController(rules, authorization);
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return subscribers;
    }

    /// Returns the handlers of the ACL requests that are not forwarded to the controller.
    @Override
    public List<RequestHandler<?, ?>> handlers() {
        if (!authorization.isEnabled()) {
            return AclsDisabledHandler.all();
        }
        return List.of(
                plugged.isEmpty()
                        ? new DescribeAclsHandler(metadata.cluster()::image)
                        : new DescribeAclsHandler((role, request, reply) ->
                                authorization.run(
                                        role,
                                        () -> reply.send(pluggedAt(role).describe(request)))));
    }

    /// Opens the listeners of a role. The future completes when all are open, or exceptionally with
    /// a [StartFailedException] if any fails to open.
    public CompletableFuture<Void> open(ListenerRole role) {
        PluggedAuthorizer own = plugged.get(role);
        WorkerPool pool = workers.get(role);
        if (own == null || pool == null) {
            network.serve(role);
            return CompletableFuture.completedFuture(null);
        }
        var opened = new CompletableFuture<Void>();
        pool.execute(() -> {
            try {
                begin(role, own, opened);
            } catch (InvalidSettingException e) {
                opened.completeExceptionally(new StartFailedException(e.line(), e));
            } catch (Throwable e) {
                // Startup must complete or fail, whatever the custom class throws.
                opened.completeExceptionally(
                        new StartFailedException(named() + " failed to start: " + line(e), e));
            }
        });
        return opened;
    }

    private void begin(ListenerRole role, PluggedAuthorizer own, CompletableFuture<Void> opened) {
        Map<String, CompletionStage<Void>> ready = own.start(node(role));
        List<CompletableFuture<Void>> each = new ArrayList<>();
        for (Listener listener : config.servedListeners()) {
            if (config.listeners().isController(listener) == (role == ListenerRole.CONTROLLER)) {
                CompletionStage<Void> stage =
                        ready.getOrDefault(
                                listener.name(), CompletableFuture.completedFuture(null));
                each.add(
                        stage.thenRun(() -> network.serve(listener.name()))
                                .toCompletableFuture()
                                .exceptionally(failure -> {
                                    throw neverReady(listener, failure);
                                }));
            }
        }
        var _ =
                CompletableFuture.allOf(each.toArray(CompletableFuture[]::new))
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                opened.complete(null);
                            } else {
                                Throwable cause = failure.getCause();
                                opened.completeExceptionally(cause == null ? failure : cause);
                            }
                        });
    }

    private StartFailedException neverReady(Listener listener, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return new StartFailedException(
                named() + " failed to become ready for listener " + listener.name() + ": " + line(cause),
                failure);
    }

    private static String line(Throwable thrown) {
        return thrown.toString().replaceAll("\\s*\\R\\s*", " ");
    }

    private String named() {
        return SecuritySettings.AUTHORIZER_CLASS_NAME
                + "="
                + config.get(SecuritySettings.AUTHORIZER_CLASS_NAME);
    }

    private PluggedAuthorizer.Node node(ListenerRole role) {
        var listeners = config.listeners();
        List<String> early = config.get(NodeSettings.EARLY_START_LISTENERS);
        List<Listener> advertised =
                role == ListenerRole.CONTROLLER
                        ? listeners.advertisedController()
                        : listeners.advertisedBroker();
        return new PluggedAuthorizer.Node(
                clusterId,
                config.nodeId(),
                AdvertisedListeners.resolve(advertised, network),
                early == null ? listeners.controllerNames() : early);
    }

    @Override
    public void close(Shutdown shutdown) {
        workers.values().forEach(pool -> pool.close(WorkerPool.OTHERS_MS_MAX));
    }
}
