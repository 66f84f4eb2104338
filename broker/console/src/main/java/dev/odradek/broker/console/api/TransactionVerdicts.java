package dev.odradek.broker.console.api;

import dev.odradek.broker.console.cluster.PartitionTransactions.Open;
import dev.odradek.broker.console.cluster.TransactionCoordinators;
import dev.odradek.broker.console.cluster.TransactionCoordinators.Listed;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares the transactions that are open in logs with the state of their coordinators.
///
/// @param hasAuthorizer whether a coordinator's response may omit topics
record TransactionVerdicts(
        TransactionCoordinators coordinators, ClusterHealth health, boolean hasAuthorizer) {
    enum State {
        /// Its coordinator will end it.
        RUNNING,
        /// No coordinator will end it.
        HANGING,
        /// It has ended during the query.
        ENDED,
        UNKNOWN
    }

    record Verdict(State state, @Nullable String transactionalId) {
        static final Verdict UNKNOWN = new Verdict(State.UNKNOWN, null);
    }

    /// May omit the transactions whose state is unknown.
    Map<Open, Verdict> of(List<Open> open) {
        Map<Long, List<Open>> byProducer =
                open.stream().collect(Collectors.groupingBy(Open::producerId));
        List<Listed> listed =
                coordinators.claims(() ->
                        new ListTransactionsRequest()
                                .producerIdFilters(List.copyOf(byProducer.keySet())));
        var verdicts = new HashMap<Open, Verdict>();
        coordinators.describe(
                listed,
                state -> {
                    for (Open each : byProducer.getOrDefault(state.producerId(), List.of())) {
                        // A deposed coordinator may respond too, with outdated state.
                        verdicts.merge(
                                each,
                                new Verdict(stateOf(each, state), state.transactionalId()),
                                (one, other) -> one.state() == State.HANGING ? other : one);
                    }
                });
        if (coordinators.isPartial()) {
            verdicts.entrySet()
                    .removeIf(each ->
                            each.getValue().state() == State.HANGING
                                    && !health.isHanging(
                                            each.getKey().id(), each.getKey().offset()));
        }
        // A producer is also unlisted if the authorizer hides its ID, or its coordinator is moving.
        // The leader's report rests on several checks with the brokers' principal.
        Set<Long> known = listed.stream().map(Listed::producerId).collect(Collectors.toSet());

        for (Open each : open) {
            if (!known.contains(each.producerId())
                    && !coordinators.isPartial()
                    && health.isHanging(each.id(), each.offset())) {
                verdicts.put(each, new Verdict(State.HANGING, null));
            }
        }
        return verdicts;
    }

    private State stateOf(Open open, DescribeTransactionsResponse.TransactionState state) {
        if (!TransactionCoordinators.OPEN_STATES.contains(state.transactionState())) {
            return State.HANGING;
        }
        for (var topic : state.topics()) {
            if (topic.topic().equals(open.id().topic())) {
                return topic.partitions().contains(open.id().partition())
                        ? State.RUNNING
                        : State.HANGING;
            }
        }
        // Another broker omits the topics that the brokers' principal may not describe.
        return (hasAuthorizer && !health.isHanging(open.id(), open.offset()))
                ? State.UNKNOWN
                : State.HANGING;
    }
}
