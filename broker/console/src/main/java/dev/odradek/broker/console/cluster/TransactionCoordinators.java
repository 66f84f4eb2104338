package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Queries the transaction coordinators for one request of a user, who sees only the transactional
/// IDs that the authorizer allows. A coordinator that has failed is not queried again.
///
/// Not thread-safe.
public final class TransactionCoordinators {
    /// The states in which a transaction lacks some of its markers. Source: Kafka TransactionState.
    public static final List<String> OPEN_STATES =
            List.of("Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence");

    private static final long TIMEOUT_MS = 3_000;
    private static final int IDS_PER_REQUEST = 500;

    private final UserRequests requests;
    private final Clock clock;
    private final @Nullable TopicImage topic;
    private final Set<Integer> missing = new TreeSet<>();
    private int offlineShards;

    public record Listed(String id, long producerId, String state, int coordinator) {}

    /// @param topic the topic with the coordinators' state, or null if it does not exist
    public TransactionCoordinators(UserRequests requests, Clock clock, @Nullable TopicImage topic) {
        this.requests = requests;
        this.clock = clock;
        this.topic = topic;
    }

    public static TransactionCoordinators of(ConsoleNode node, UserRequests requests) {
        return new TransactionCoordinators(
                requests,
                node.clock(),
                node.image().topics().topic(InternalTopics.TRANSACTION_STATE));
    }

    /// Returns the transactional IDs that match the request's filters, in order and once each.
    public List<Listed> list(Supplier<ListTransactionsRequest> request) {
        var byId = new TreeMap<String, Listed>();
        claims(request).forEach(each -> byId.put(each.id(), each));
        return List.copyOf(byId.values());
    }

    /// Like [#list], but unsorted, and with an entry for each broker that claims an ID. A deposed
    /// coordinator does so until it learns of its successor.
    public List<Listed> claims(Supplier<ListTransactionsRequest> request) {
        if (topic == null) {
            return List.of();
        }
        var calls = new TreeMap<Integer, UserRequests.Call<ListTransactionsResponse>>();
        for (PartitionRegistration shard : topic.partitions().values()) {
            if (shard.hasLeader()) {
                calls.computeIfAbsent(
                        shard.leader(),
                        id -> requests.send(id, Apis.LIST_TRANSACTIONS, request.get()));
            } else {
                offlineShards++;
            }
        }
        var claims = new ArrayList<Listed>();
        long deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
        calls.forEach((broker, call) -> {
            try {
                var response = call.await(Math.max(0, deadlineMs - clock.monotonicMs()));
                ConsoleException.check(response.errorCode(), null);
                for (var each : response.transactionStates()) {
                    claims.add(
                            new Listed(
                                    each.transactionalId(),
                                    each.producerId(),
                                    each.transactionState(),
                                    broker));
                }
            } catch (ConsoleException e) {
                onFailure(broker, e);
            }
        });
        return claims;
    }

    /// Passes on the states that the coordinators return without an error.
    public void describe(
            List<Listed> listed, Consumer<DescribeTransactionsResponse.TransactionState> onState) {
        for (var own :
                listed.stream().collect(Collectors.groupingBy(Listed::coordinator)).entrySet()) {
            own.getValue().stream()
                    .map(Listed::id)
                    .gather(Gatherers.windowFixed(IDS_PER_REQUEST))
                    .forEach(ids -> describe(own.getKey(), ids).forEach(onState));
        }
    }

    private List<DescribeTransactionsResponse.TransactionState> describe(
            int broker, List<String> ids) {
        if (missing.contains(broker)) {
            return List.of();
        }
        var request = new DescribeTransactionsRequest().transactionalIds(new ArrayList<>(ids));
        try {
            var states =
                    requests.send(broker, Apis.DESCRIBE_TRANSACTIONS, request)
                            .await(TIMEOUT_MS)
                            .transactionStates();
            if (states.stream().anyMatch(each -> isMoving(ErrorCode.of(each.errorCode())))) {
                missing.add(broker);
            }
            return states.stream()
                    .filter(each -> each.errorCode() == ErrorCode.NONE.code())
                    .toList();
        } catch (ConsoleException e) {
            onFailure(broker, e);
            return List.of();
        }
    }

    private static boolean isMoving(ErrorCode error) {
        return error == ErrorCode.NOT_COORDINATOR
                || error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                || error == ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }

    private void onFailure(int broker, ConsoleException failure) {
        if (failure.status() == ConsoleException.TOO_MANY_REQUESTS) {
            throw failure;
        }
        missing.add(broker);
    }

    /// Returns the coordinators that have failed.
    public List<Integer> missing() {
        return List.copyOf(missing);
    }

    /// Returns the number of partitions of the state topic that have no leader.
    public int offlineShards() {
        return offlineShards;
    }

    public boolean isPartial() {
        return !missing.isEmpty() || offlineShards > 0;
    }
}
