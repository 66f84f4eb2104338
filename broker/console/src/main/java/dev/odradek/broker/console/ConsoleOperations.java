package dev.odradek.broker.console;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.console.api.AclsApi;
import dev.odradek.broker.console.api.BalancerApi;
import dev.odradek.broker.console.api.ClientValuesApi;
import dev.odradek.broker.console.api.ClusterApi;
import dev.odradek.broker.console.api.ConfigsApi;
import dev.odradek.broker.console.api.ConsoleOperation;
import dev.odradek.broker.console.api.GroupsApi;
import dev.odradek.broker.console.api.OldClientsApi;
import dev.odradek.broker.console.api.OverviewApi;
import dev.odradek.broker.console.api.QuotasApi;
import dev.odradek.broker.console.api.RecordDeletionApi;
import dev.odradek.broker.console.api.RecordsApi;
import dev.odradek.broker.console.api.ReplicationFactorApi;
import dev.odradek.broker.console.api.SubjectsApi;
import dev.odradek.broker.console.api.TopicTransactionsApi;
import dev.odradek.broker.console.api.TopicsApi;
import dev.odradek.broker.console.api.TransactionsApi;
import dev.odradek.broker.console.api.UsersApi;
import dev.odradek.broker.console.cluster.ChangeWatcher;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.NodeActivity;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Subjects;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.decode.RecordDecoders;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.broker.node.NodeContext;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Builds the console of a broker and lists the operations of its API.
public final class ConsoleOperations {
    private ConsoleOperations() {}

    /// The services that the console needs.
    ///
    /// @param workers the threads that handle console requests, so that no event loop waits for the
    ///   console
    /// @param schemaDownloads the threads that wait for the schema registry
    /// @param usageWorkers the threads that process the sizes and the traffic of brokers
    /// @param everySecond schedules a short task to run every second
    /// @param isOwnHost tests whether a lower-case host name belongs to this node according to its
    ///   settings
    public record Dependencies(
            WorkerPool workers,
            WorkerPool schemaDownloads,
            WorkerPool usageWorkers,
            Consumer<Runnable> everySecond,
            Predicate<String> isOwnHost) {}

    public static ConsolePages pages(ConsoleNode node, Access access, Dependencies dependencies) {
        NodeContext context = node.context();
        return new ConsolePages(
                all(node, access, dependencies),
                new ConsoleUsers(
                        access, node.nodeId(), node.clock(), context.environment().random()),
                new SameSite(dependencies.isOwnHost(), access.authenticator().proxies()),
                node::hasLostController,
                dependencies.workers(),
                context.lifecycleQueue(),
                context.config().get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
    }

    /// Creates one instance of every API operation.
    static List<ConsoleOperation> all(ConsoleNode node, Access access, Dependencies dependencies) {
        NodeContext context = node.context();
        RandomGenerator random = context.environment().random();
        var permissions = new ConsolePermissions(access.authorization());
        var requests = new NodeRequests(context, permissions, dependencies.workers());
        var topics = new Topics(node, permissions);
        var groups = new Groups(node, requests);
        var usage = new ClusterUsage(node, dependencies.usageWorkers());
        var activity = new NodeActivity(node);
        var changes =
                new ChangeWatcher(() -> activity.hasChanged() || usage.hasChanged(), node.clock());
        dependencies.everySecond().accept(changes::tick);
        dependencies.everySecond().accept(() -> usage.tick(changes.isWatched()));
        var offsets = new Offsets(node, requests);
        var decoders =
                new RecordDecoders(
                        context.config(), context.environment(), dependencies.schemaDownloads());
        var subjects = new Subjects(node.registry(), permissions);
        var configs = new ConfigsApi(node, permissions, topics, requests);
        return Stream.of(
                        new OverviewApi(
                                        node,
                                        permissions,
                                        topics,
                                        groups,
                                        usage,
                                        changes,
                                        dependencies.workers())
                                .operations(),
                        new TopicsApi(node, permissions, topics, usage, offsets, requests)
                                .operations(),
                        new RecordsApi(
                                        node,
                                        permissions,
                                        topics,
                                        requests,
                                        decoders,
                                        subjects,
                                        random)
                                .operations(),
                        new GroupsApi(node, permissions, topics, groups, offsets, requests)
                                .operations(),
                        new RecordDeletionApi(node, permissions, topics, offsets, requests)
                                .operations(),
                        new ReplicationFactorApi(node, permissions, topics, usage, requests)
                                .operations(),
                        new TransactionsApi(node, topics, usage, requests).operations(),
                        new TopicTransactionsApi(node, permissions, topics, usage, requests)
                                .operations(),
                        new SubjectsApi(subjects).operations(),
                        configs.operations(),
                        new ClientValuesApi(node, permissions).operations(),
                        new OldClientsApi(permissions, usage).operations(),
                        new UsersApi(requests, random).operations(),
                        new AclsApi(node, permissions, requests).operations(),
                        new QuotasApi(requests).operations(),
                        new BalancerApi(node, permissions, requests).operations(),
                        new ClusterApi(node, permissions, requests).operations())
                .flatMap(List::stream)
                .toList();
    }
}
