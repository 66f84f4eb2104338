package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.IsrProposals;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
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
    private final Map<PartitionId, PendingProposal> pending = new LinkedHashMap<>();
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    private boolean isInFlight;
    // Only the first of consecutive rejections is logged.
    private boolean isRejected;

    /// Sends AlterPartition requests to the active controller.
    @FunctionalInterface
    public interface Controller {
        /// @param result receives exactly one response, on any thread
        void alter(AlterPartitionRequest request, Consumer<AlterPartitionResponse> result);
    }

    private record PendingProposal(Proposal proposal, Consumer<Result> onResult) {}

    public AlterPartitionSender(
            int brokerId, LongSupplier brokerEpoch, TaskQueue queue, Controller controller) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.queue = queue;
        this.controller = controller;
    }

    @Override
    public void propose(Proposal proposal, Consumer<Result> onResult) {
        run(() -> {
            var key = new PartitionId(proposal.topicId(), proposal.partition());
            if (!isSuperseded(key, proposal)) {
                pending.put(key, new PendingProposal(proposal, onResult));
                sendPending();
            }
        });
    }

    /// A leader waits only for the result of its latest proposal. That need not be the last one to
    /// arrive here, because different threads submit them after releasing the partition's lock.
    private boolean isSuperseded(PartitionId key, Proposal proposal) {
        return pending.get(key) instanceof PendingProposal other
                && other.proposal().partitionEpoch() > proposal.partitionEpoch();
    }

    private void run(Runnable task) {
        if (!queue.tryExecute(task)) {
            log.debug("Skipping ISR update because the node is shutting down");
        }
    }

    private void sendPending() {
        if (isInFlight || pending.isEmpty()) {
            return;
        }
        isInFlight = true;
        Map<PartitionId, PendingProposal> sent = new LinkedHashMap<>(pending);
        controller.alter(request(sent), response -> run(() -> onResponse(sent, response)));
    }

    private AlterPartitionRequest request(Map<PartitionId, PendingProposal> sent) {
        var request =
                new AlterPartitionRequest().brokerId(brokerId).brokerEpoch(brokerEpoch.getAsLong());
        Map<Uuid, AlterPartitionRequest.TopicData> topics = new LinkedHashMap<>();
        sent.forEach((key, each) -> {
            Proposal proposal = each.proposal();
            topics.computeIfAbsent(
                            key.topicId(), id -> new AlterPartitionRequest.TopicData().topicId(id))
                    .partitions()
                    .add(
                            new AlterPartitionRequest.PartitionData()
                                    .partitionIndex(key.partition())
                                    .leaderEpoch(proposal.leaderEpoch())
                                    .partitionEpoch(proposal.partitionEpoch())
                                    .newIsrWithEpochs(members(proposal))
                                    .unknownTaggedFields(tags(proposal)));
        });
        request.topics().addAll(topics.values());
        return request;
    }

    private static List<RawTaggedField> tags(Proposal proposal) {
        return proposal.handsOver() ? List.of(PrivateTag.HANDOVER.field(new byte[0])) : List.of();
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

    private void onResponse(
            Map<PartitionId, PendingProposal> sent, AlterPartitionResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        boolean failed = error != ErrorCode.NONE;
        if (failed && !isRejected) {
            log.warn(
                    "AlterPartition request failed with {}; ISR updates are delayed and will be"
                            + " retried",
                    error);
        }
        isRejected = failed;
        if (!failed) {
            backoff.onSuccess();
        }
        for (AlterPartitionResponse.TopicData topic : response.topics()) {
            for (AlterPartitionResponse.PartitionData partition : topic.partitions()) {
                var key = new PartitionId(topic.topicId(), partition.partitionIndex());
                PendingProposal sentProposal = sent.get(key);
                if (!failed && sentProposal != null) {
                    pending.remove(key, sentProposal);
                    sentProposal.onResult().accept(result(partition));
                }
            }
        }
        // Proposals without a result are resent, with a backoff after any error.
        boolean needsBackoff =
                failed
                        || response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(each -> each.errorCode() != 0)
                        || sent.entrySet().stream()
                                .anyMatch(
                                        each -> each.getValue().equals(pending.get(each.getKey())));
        if (failed) {
            queue.schedule(backoff.onFailure(), this::sendNext);
        } else if (needsBackoff) {
            queue.schedule(RETRY_MS, this::sendNext);
        } else {
            sendNext();
        }
    }

    private void sendNext() {
        isInFlight = false;
        sendPending();
    }

    private static Result result(AlterPartitionResponse.PartitionData partition) {
        return new Result(
                ErrorCode.of(partition.errorCode()),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.isr());
    }
}
