package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.IsrProposals;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the ISR proposals of all partitions to the controller. One request is in flight at a time,
/// and it batches all pending proposals. Source: KIP-497.
@OwnedBy("its queue")
public final class AlterPartitionSender implements IsrProposals {
    private static final Logger log = LoggerFactory.getLogger(AlterPartitionSender.class);

    /// The backoff after an error, as in Kafka's AlterPartitionManager.
    private static final long RETRY_MS = 50;

    private static final long RETRY_MS_MAX = 500;

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final TaskQueue queue;
    private final Controller controller;
    private final Map<Place, Waiting> waiting = new LinkedHashMap<>();
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    private boolean asking;
    // Only the first of consecutive rejections is logged.
    private boolean isRejected;

    /// Sends AlterPartition requests to the active controller.
    @FunctionalInterface
    public interface Controller {
        /// @param answer receives exactly one response, on any thread
        void alter(AlterPartitionRequest request, Consumer<AlterPartitionResponse> answer);
    }

    private record Place(Uuid topicId, int partition) {}

    private record Waiting(Proposal proposal, Consumer<Answer> decided) {}

    public AlterPartitionSender(
            int brokerId, LongSupplier brokerEpoch, TaskQueue queue, Controller controller) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.queue = queue;
        this.controller = controller;
    }

    @Override
    public void propose(Proposal proposal, Consumer<Answer> decided) {
        run(() -> {
            // A partition has one proposal at a time, so this supersedes any earlier one.
            waiting.put(
                    new Place(proposal.topicId(), proposal.partition()),
                    new Waiting(proposal, decided));
            ask();
        });
    }

    private void run(Runnable task) {
        if (!queue.tryExecute(task)) {
            log.debug("Skipping ISR update because the node is shutting down");
        }
    }

    private void ask() {
        if (asking || waiting.isEmpty()) {
            return;
        }
        asking = true;
        Map<Place, Waiting> sent = new LinkedHashMap<>(waiting);
        controller.alter(request(sent), response -> run(() -> onAnswer(sent, response)));
    }

    private AlterPartitionRequest request(Map<Place, Waiting> sent) {
        var request =
                new AlterPartitionRequest().brokerId(brokerId).brokerEpoch(brokerEpoch.getAsLong());
        Map<Uuid, AlterPartitionRequest.TopicData> topics = new LinkedHashMap<>();
        sent.forEach((place, each) -> {
            Proposal proposal = each.proposal();
            topics.computeIfAbsent(
                            place.topicId(),
                            id -> new AlterPartitionRequest.TopicData().topicId(id))
                    .partitions()
                    .add(
                            new AlterPartitionRequest.PartitionData()
                                    .partitionIndex(place.partition())
                                    .leaderEpoch(proposal.leaderEpoch())
                                    .partitionEpoch(proposal.partitionEpoch())
                                    .newIsrWithEpochs(members(proposal)));
        });
        request.topics().addAll(topics.values());
        return request;
    }

    private static List<AlterPartitionRequest.BrokerState> members(Proposal proposal) {
        List<AlterPartitionRequest.BrokerState> members = new ArrayList<>();
        for (Member member : proposal.isr()) {
            members.add(
                    new AlterPartitionRequest.BrokerState()
                            .brokerId(member.brokerId())
                            .brokerEpoch(member.brokerEpoch()));
        }
        return members;
    }

    private void onAnswer(Map<Place, Waiting> sent, AlterPartitionResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        boolean failed = error != ErrorCode.NONE;
        if (failed && !isRejected) {
            log.warn("AlterPartition request failed with {}; ISR updates are delayed and will be" + " retried", error);
        }
        isRejected = failed;
        if (!failed) {
            backoff.onSuccess();
        }
        for (AlterPartitionResponse.TopicData topic : response.topics()) {
            for (AlterPartitionResponse.PartitionData partition : topic.partitions()) {
                var place = new Place(topic.topicId(), partition.partitionIndex());
                Waiting asked = sent.get(place);
                if (!failed && asked != null) {
                    waiting.remove(place, asked);
                    asked.decided().accept(answer(partition));
                }
            }
        }
        // Proposals without a result are resent, with a backoff after any error.
        boolean refused =
                failed
                        || response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(each -> each.errorCode() != 0)
                        || sent.entrySet().stream()
                                .anyMatch(
                                        each -> each.getValue().equals(waiting.get(each.getKey())));
        if (failed) {
            queue.schedule(backoff.onFailure(), this::askAgain);
        } else if (refused) {
            queue.schedule(RETRY_MS, this::askAgain);
        } else {
            askAgain();
        }
    }

    private void askAgain() {
        asking = false;
        ask();
    }

    private static Answer answer(AlterPartitionResponse.PartitionData partition) {
        return new Answer(
                ErrorCode.of(partition.errorCode()),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.isr());
    }
}
