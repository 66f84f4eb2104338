package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.Outbox;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import dev.odradek.wire.message.Apis;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to transaction coordinators to verify that partitions are in a transaction, or to
/// add them. The transactions for another node are batched in an [Outbox].
///
/// Source: Kafka 4.3.1 AddPartitionsToTxnManager; KIP-890.
@OwnedBy("any thread")
public final class AddPartitionsToTxnSender {
    private static final Logger log = LoggerFactory.getLogger(AddPartitionsToTxnSender.class);

    private final int brokerId;
    private final String listener;
    private final Supplier<ClusterImage> cluster;
    private final ToIntFunction<String> partitionFor;
    private final PeerChannels channels;
    private final int timeoutMs;
    private final LocalCoordinator local;
    private final Map<PeerAddress, Remote> remotes = new ConcurrentHashMap<>();

    /// The transaction coordinator of this node.
    @FunctionalInterface
    public interface LocalCoordinator {
        /// @param request a version 5 request for a single transaction
        /// @param onResponse called once, on any thread
        void addPartitions(
                AddPartitionsToTxnRequest request, Consumer<AddPartitionsToTxnResponse> onResponse);
    }

    /// @param brokerId the ID of this node
    /// @param listener the inter-broker listener
    /// @param partitionFor maps a transactional ID to its partition of `__transaction_state`
    /// @param timeoutMs the timeout of requests to other nodes
    public AddPartitionsToTxnSender(
            int brokerId,
            String listener,
            Supplier<ClusterImage> cluster,
            ToIntFunction<String> partitionFor,
            PeerChannels channels,
            int timeoutMs,
            LocalCoordinator local) {
        this.brokerId = brokerId;
        this.listener = listener;
        this.cluster = cluster;
        this.partitionFor = partitionFor;
        this.channels = channels;
        this.timeoutMs = timeoutMs;
        this.local = local;
    }

    /// Verifies or adds partitions that this broker leads.
    ///
    /// @param onComplete called once, on any thread, with the errors of the partitions that must
    ///   not be written to
    public void submit(
            ClientTransaction transaction,
            List<TopicPartition> partitions,
            Consumer<Map<TopicPartition, ErrorCode>> onComplete) {
        var pending = new PendingRequest(transaction, partitions, onComplete);
        BrokerRegistration coordinator = coordinator(transaction.transactionalId());
        if (coordinator == null) {
            pending.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else if (coordinator.id() == brokerId) {
            local.addPartitions(
                    request(List.of(pending)), response -> onResponse(List.of(pending), response));
        } else {
            coordinator
                    .endpoint(listener)
                    .map(Endpoint::address)
                    .ifPresentOrElse(
                            address ->
                                    remotes.computeIfAbsent(address, Remote::new).submit(pending),
                            () -> pending.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE));
        }
    }

    /// @return the coordinator, or null if it is unknown or fenced
    private @Nullable BrokerRegistration coordinator(String transactionalId) {
        ClusterImage image = cluster.get();
        TopicImage topic = image.topics().topic(InternalTopics.TRANSACTION_STATE);
        if (topic == null) {
            return null;
        }
        PartitionRegistration partition = topic.partition(partitionFor.applyAsInt(transactionalId));
        BrokerRegistration leader = partition == null ? null : image.broker(partition.leader());
        return leader == null || leader.fenced() ? null : leader;
    }

    private static AddPartitionsToTxnRequest request(List<PendingRequest> batch) {
        var request = new AddPartitionsToTxnRequest();
        batch.forEach(pending -> request.transactions().add(pending.toTransaction()));
        return request;
    }

    private static void onResponse(
            List<PendingRequest> batch, AddPartitionsToTxnResponse response) {
        ErrorCode topLevelError = ErrorCode.of(response.errorCode());
        var results = new HashMap<String, AddPartitionsToTxnResult>();
        response.resultsByTransaction()
                .forEach(result -> results.put(result.transactionalId(), result));
        for (PendingRequest pending : batch) {
            AddPartitionsToTxnResult result = results.get(pending.transaction().transactionalId());
            if (topLevelError != ErrorCode.NONE) {
                pending.fail(pending.toClient(topLevelError));
            } else if (result == null) {
                pending.fail(ErrorCode.NETWORK_EXCEPTION);
            } else {
                pending.complete(result);
            }
        }
    }

    /// A coordinator on another node.
    private final class Remote extends Outbox<PendingRequest> {
        private final PeerChannel channel;

        Remote(PeerAddress address) {
            channel = channels.channel(ChannelNames.TRANSACTIONS, address);
        }

        /// Goes through the channel's event loop, so that the requests of one iteration share a
        /// batch, and a full loop rejects more.
        void submit(PendingRequest pending) {
            if (!channel.loop().offer(() -> enqueue(pending))) {
                pending.fail(ErrorCode.NETWORK_EXCEPTION);
            }
        }

        private void enqueue(PendingRequest pending) {
            if (add(pending) && !channel.loop().offer(this::sendNext)) {
                sendNext();
            }
        }

        /// A request can contain each transactional ID only once.
        @Override
        protected Predicate<PendingRequest> newBatch(PendingRequest first) {
            var ids = new HashSet<String>();
            return pending -> ids.add(pending.transaction().transactionalId());
        }

        @Override
        protected void send(List<PendingRequest> sent) {
            AddPartitionsToTxnRequest request = request(sent);
            boolean onlyVerifies =
                    request.transactions().stream()
                            .allMatch(AddPartitionsToTxnTransaction::verifyOnly);
            channel.send(
                    Apis.ADD_PARTITIONS_TO_TXN,
                    PeerChannel.RequestBuilder.of(request, onlyVerifies),
                    timeoutMs,
                    outcome -> complete(() -> onOutcome(sent, outcome)));
        }

        private void onOutcome(
                List<PendingRequest> sent, PeerOutcome<AddPartitionsToTxnResponse> outcome) {
            switch (outcome) {
                case PeerOutcome.Responded<AddPartitionsToTxnResponse> responded ->
                        onResponse(sent, responded.response());
                // The coordinator does not support AddPartitionsToTxn from brokers, so skip
                // verification.
                case PeerOutcome.Unsupported<AddPartitionsToTxnResponse> _ ->
                        sent.forEach(pending -> pending.onComplete().accept(Map.of()));
                case PeerOutcome.Failed<AddPartitionsToTxnResponse> failed -> {
                    log.debug(
                            "AddPartitionsToTxn request for {} transactions failed: {}",
                            sent.size(),
                            failed.reason());
                    // The queued ones would wait for another timeout, even after their coordinator
                    // has moved. Their producers retry.
                    Stream.concat(sent.stream(), takeAll().stream())
                            .forEach(pending -> pending.fail(ErrorCode.NETWORK_EXCEPTION));
                }
            }
        }
    }

    private record PendingRequest(
            ClientTransaction transaction,
            List<TopicPartition> partitions,
            Consumer<Map<TopicPartition, ErrorCode>> onComplete) {

        AddPartitionsToTxnTransaction toTransaction() {
            var topics = new LinkedHashMap<String, AddPartitionsToTxnTopic>();
            for (TopicPartition partition : partitions) {
                topics.computeIfAbsent(
                                partition.topic(), name -> new AddPartitionsToTxnTopic().name(name))
                        .partitions()
                        .add(partition.partition());
            }
            return new AddPartitionsToTxnTransaction()
                    .transactionalId(transaction.transactionalId())
                    .producerId(transaction.producerId())
                    .producerEpoch(transaction.producerEpoch())
                    .verifyOnly(!transaction.brokerAddsPartitions())
                    .topics(List.copyOf(topics.values()));
        }

        void fail(ErrorCode error) {
            var errors = new HashMap<TopicPartition, ErrorCode>();
            partitions.forEach(partition -> errors.put(partition, error));
            onComplete.accept(errors);
        }

        void complete(AddPartitionsToTxnResult result) {
            var errors = new HashMap<TopicPartition, ErrorCode>();
            for (var topic : result.topicResults()) {
                for (var partition : topic.resultsByPartition()) {
                    ErrorCode error = ErrorCode.of(partition.partitionErrorCode());
                    if (error != ErrorCode.NONE) {
                        errors.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                toClient(error));
                    }
                }
            }
            onComplete.accept(errors);
        }

        private ErrorCode toClient(ErrorCode error) {
            return switch (error) {
                // Producers expect INVALID_PRODUCER_EPOCH in response to a write.
                case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
                // The client cannot fix this broker's missing permission.
                case CLUSTER_AUTHORIZATION_FAILED -> ErrorCode.INVALID_TXN_STATE;
                // Producers treat an unknown error as fatal, but retry after a network error.
                case UNKNOWN_SERVER_ERROR -> ErrorCode.NETWORK_EXCEPTION;
                case TRANSACTION_ABORTABLE ->
                        transaction.support() == TransactionSupport.CLIENT_ADDS_PARTITIONS
                                ? ErrorCode.INVALID_TXN_STATE
                                : error;
                default -> error;
            };
        }
    }
}
