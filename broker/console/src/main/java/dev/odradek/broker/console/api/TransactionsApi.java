package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TRANSACTIONAL_ID;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.cluster.TransactionCoordinators;
import dev.odradek.broker.console.cluster.TransactionCoordinators.Listed;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The console operation that lists the transactions that are open at their coordinators.
public record TransactionsApi(
        ConsoleNode node, Topics topics, ClusterUsage usage, NodeRequests requests) {
    private static final int LISTED_TOPICS_MAX = 10;

    public List<ConsoleOperation> operations() {
        return List.of(get("transactions", this::list, to(DESCRIBE, TRANSACTIONAL_ID)));
    }

    /// Only the transactions of the page are described, unless the list is sorted by their age.
    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        var coordinators = TransactionCoordinators.of(node, requests.as(user));
        List<Listed> found =
                coordinators
                        .list(() ->
                                new ListTransactionsRequest()
                                        .stateFilters(TransactionCoordinators.OPEN_STATES))
                        .stream()
                        .filter(each -> listing.matches(each.id()))
                        .toList();
        long nowMs = node.clock().wallMs();
        var ages = new HashMap<String, @Nullable Long>();
        if ("openMs".equals(listing.sort())) {
            coordinators.describe(
                    found, state -> ages.put(state.transactionalId(), openMs(state, nowMs)));
        }
        List<Listed> sorted =
                listing.sorted(
                        found,
                        new SortKeys<Listed>()
                                .with("id", Listed::id)
                                .with("state", Listed::state)
                                .with("producerId", Listed::producerId)
                                .with("coordinator", Listed::coordinator)
                                .<Long>with("openMs", each -> ages.get(each.id())));
        var details = new HashMap<String, JsonObject>();
        coordinators.describe(
                listing.shown(sorted, Listed::id),
                state -> details.put(state.transactionalId(), details(state, nowMs)));
        ClusterHealth health = usage.brokerHealth();
        return listing.page(
                        sorted,
                        Listed::id,
                        each ->
                                details.getOrDefault(
                                                each.id(),
                                                new JsonObject().with("state", each.state()))
                                        .with("id", each.id())
                                        .with("producerId", each.producerId())
                                        .with("coordinator", each.coordinator()))
                .with("missing", coordinators.missing())
                .with("offlineShards", coordinators.offlineShards())
                .with("partial", coordinators.isPartial())
                .with(
                        "problems",
                        health.problems(topics.describable(user, health.topics()), false));
    }

    private static JsonObject details(
            DescribeTransactionsResponse.TransactionState state, long nowMs) {
        return new JsonObject()
                .with("state", state.transactionState())
                .with("openMs", openMs(state, nowMs))
                .with("timeoutMs", state.transactionTimeoutMs())
                .with(
                        "partitions",
                        state.topics().stream().mapToInt(each -> each.partitions().size()).sum())
                .with("topicCount", state.topics().size())
                .with(
                        "topics",
                        state.topics().stream()
                                .map(each -> each.topic())
                                .sorted()
                                .limit(LISTED_TOPICS_MAX)
                                .toList());
    }

    private static @Nullable Long openMs(
            DescribeTransactionsResponse.TransactionState state, long nowMs) {
        long startMs = state.transactionStartTimeMs();
        return startMs < 0 ? null : (Long) Math.max(0, nowMs - startMs);
    }
}
