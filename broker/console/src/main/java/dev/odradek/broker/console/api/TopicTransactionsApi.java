package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.api.TransactionVerdicts.State;
import dev.odradek.broker.console.api.TransactionVerdicts.Verdict;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.PartitionTransactions;
import dev.odradek.broker.console.cluster.PartitionTransactions.Found;
import dev.odradek.broker.console.cluster.PartitionTransactions.Open;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.cluster.TransactionCoordinators;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Console operations that list the open transactions in a topic's logs, and abort a hanging one.
/// No other may be aborted, because its coordinator could still commit it in its other partitions.
public record TopicTransactionsApi(
        ConsoleNode node,
        ConsolePermissions permissions,
        Topics topics,
        ClusterUsage usage,
        NodeRequests requests) {
    public List<ConsoleOperation> operations() {
        return List.of(
                get("topic/transactions", this::list, to(DESCRIBE, TOPIC), to(READ, TOPIC)),
                post(
                        "transactions/abort",
                        this::abort,
                        to(DESCRIBE, TOPIC),
                        to(READ, TOPIC),
                        to(ALTER, CLUSTER)));
    }

    private PartitionTransactions logs(ConsoleUser user, String name) {
        TopicImage topic = topics.find(user, name);
        permissions.require(user, READ, TOPIC, name);
        return new PartitionTransactions(requests.as(user), node.clock(), topic);
    }

    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        PartitionTransactions logs = logs(user, input.text("name"));
        Found found = logs.find(logs.topic().partitions().keySet());
        List<Open> matching =
                found.open().stream()
                        .filter(each -> listing.matches(Long.toString(each.producerId())))
                        .toList();
        Map<Open, Verdict> verdicts = verdicts(logs, listing.shownByIndex(matching));
        return listing.pageByIndex(
                        matching, each -> item(each, verdicts.getOrDefault(each, Verdict.UNKNOWN)))
                .with("unavailable", found.unavailable().size())
                .with("partial", !found.unavailable().isEmpty());
    }

    private static JsonObject item(Open open, Verdict verdict) {
        return new JsonObject()
                .with("topic", open.id().topic())
                .with("partition", open.id().partition())
                .with("offset", open.offset())
                .with("producerId", open.producerId())
                .with("producerEpoch", open.producerEpoch())
                .with("id", verdict.transactionalId())
                .with("state", verdict.state().name().toLowerCase(Locale.ROOT));
    }

    /// A transaction hangs only if it is still open after its coordinator has been found not to
    /// have it.
    private Map<Open, Verdict> verdicts(PartitionTransactions logs, List<Open> open) {
        if (open.isEmpty()) {
            return Map.of();
        }
        Map<Open, Verdict> verdicts =
                new TransactionVerdicts(
                                TransactionCoordinators.of(node, logs.requests()),
                                usage.brokerHealth(),
                                permissions.authorization().isEnabled())
                        .of(open);
        List<Open> suspects =
                open.stream()
                        .filter(each ->
                                verdicts.getOrDefault(each, Verdict.UNKNOWN).state()
                                        == State.HANGING)
                        .toList();
        Found again =
                logs.find(suspects.stream().map(each -> each.id().partition()).distinct().toList());
        Set<Open> stillOpen = Set.copyOf(again.open());
        for (Open each : suspects) {
            if (!stillOpen.contains(each)) {
                State state =
                        again.unavailable().contains(each.id().partition())
                                ? State.UNKNOWN
                                : State.ENDED;
                verdicts.computeIfPresent(
                        each, (_, before) -> new Verdict(state, before.transactionalId()));
            }
        }
        return verdicts;
    }

    private JsonObject abort(ConsoleUser user, Input input) {
        PartitionTransactions logs = logs(user, input.text("topic"));
        permissions.requireOnCluster(user, ALTER);
        int partition = (int) input.number("partition", 0, logs.topic().partitions().size() - 1);
        long offset = input.number("offset", 0, Long.MAX_VALUE);
        Found found = logs.find(List.of(partition));
        if (!found.unavailable().isEmpty()) {
            throw ConsoleException.of(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "No leader has described the producers of partition " + partition);
        }
        Open open =
                found.open().stream()
                        .filter(each -> each.offset() == offset)
                        .findAny()
                        .orElseThrow(() -> notOpen(offset));
        Verdict verdict = verdicts(logs, List.of(open)).getOrDefault(open, Verdict.UNKNOWN);
        switch (verdict.state()) {
            case HANGING -> logs.abort(open);
            case ENDED -> throw notOpen(offset);
            case RUNNING ->
                    throw ConsoleException.of(
                            ErrorCode.INVALID_TXN_STATE,
                            "The transaction is not hanging: its coordinator will end it");
            case UNKNOWN ->
                    throw ConsoleException.of(
                            ErrorCode.INVALID_TXN_STATE,
                            "The transaction is not known to be hanging: no coordinator has confirmed that, and the leader has not reported it. Check it with kafka-transactions.sh find-hanging");
        }
        return item(open, new Verdict(State.ENDED, verdict.transactionalId()));
    }

    private static ConsoleException notOpen(long offset) {
        return ConsoleException.of(
                ErrorCode.RESOURCE_NOT_FOUND, "No open transaction begins at offset " + offset);
    }
}
