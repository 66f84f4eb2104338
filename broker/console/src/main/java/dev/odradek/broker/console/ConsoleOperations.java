package dev.odradek.broker.console;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.console.access.Access;
import dev.odradek.broker.console.api.AclsApi;
import dev.odradek.broker.console.api.ClientValuesApi;
import dev.odradek.broker.console.api.ClusterApi;
import dev.odradek.broker.console.api.ConfigsApi;
import dev.odradek.broker.console.api.GroupsApi;
import dev.odradek.broker.console.api.Operation;
import dev.odradek.broker.console.api.OverviewApi;
import dev.odradek.broker.console.api.QuotasApi;
import dev.odradek.broker.console.api.RecordsApi;
import dev.odradek.broker.console.api.TopicsApi;
import dev.odradek.broker.console.api.UsersApi;
import dev.odradek.broker.console.cluster.Changes;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.NodeActivity;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Rights;
import dev.odradek.broker.console.cluster.Topics;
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
    /// @param workers handle console requests, so that no event loop waits for the console
    /// @param everySecond schedules a short task to run every second
    /// @param isOwnHost tests whether a lower-case host name belongs to this node according to its
    ///   settings
    public record Means(
            WorkerPool workers, Consumer<Runnable> everySecond, Predicate<String> isOwnHost) {}

    public static ConsolePages pages(ConsoleNode node, Access access, Means means) {
        NodeContext context = node.context();
        return new ConsolePages(
                all(node, access, means),
                new Visitors(access, node.nodeId(), node.clock(), context.environment().random()),
                new SameSite(means.isOwnHost(), access.authenticator().proxies()),
                means.workers(),
                context.lifecycleQueue(),
                context.config().get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
    }

    /// Creates all operations, each once.
    static List<Operation> all(ConsoleNode node, Access access, Means means) {
        NodeContext context = node.context();
        RandomGenerator random = context.environment().random();
        var rights = new Rights(access.authorization());
        var requests =
                new NodeRequests(
                        node.nodeId(),
                        context.interBrokerListener(),
                        context.dispatcher(),
                        context.peers(),
                        node::image,
                        rights,
                        means.workers(),
                        context.lifecycleQueue(),
                        node.clock());
        var topics = new Topics(node, rights);
        var groups = new Groups(node, requests);
        var changes = new Changes(new NodeActivity(node)::hasChanged, node.clock());
        means.everySecond().accept(changes::tick);
        var offsets = new Offsets(node, requests);
        var configs = new ConfigsApi(node, rights, topics, requests);
        return Stream.of(
                        new OverviewApi(node, rights, topics, groups, changes, means.workers())
                                .operations(),
                        new TopicsApi(node, rights, topics, offsets, requests).operations(),
                        new RecordsApi(node, rights, topics, offsets, requests, random)
                                .operations(),
                        new GroupsApi(node, rights, topics, groups, offsets, requests).operations(),
                        configs.operations(),
                        new ClientValuesApi(node, rights).operations(),
                        new UsersApi(requests, random).operations(),
                        new AclsApi(requests).operations(),
                        new QuotasApi(requests).operations(),
                        new ClusterApi(node, rights, requests).operations())
                .flatMap(List::stream)
                .toList();
    }
}
