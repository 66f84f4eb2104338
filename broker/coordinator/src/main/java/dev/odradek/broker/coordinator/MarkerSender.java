package dev.odradek.broker.coordinator;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.peer.Outbox;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.groups.transaction.TransactionMarkers;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the markers of prepared transactions to the partition leaders, or appends them directly if
/// this broker is the leader. It makes a single attempt and leaves retries to the caller. It never
/// blocks the caller on a disk.
@OwnedBy("any thread")
public final class MarkerSender {
    private static final Logger log = LoggerFactory.getLogger(MarkerSender.class);
    private static final BugLog bugs = new BugLog(log);

    /// The markers of one transaction for one broker.
    private record PendingMarkers(
            TransactionMarkers markers,
            List<TopicPartition> partitions,
            Consumer<Map<TopicPartition, ErrorCode>> onResults) {
        void fail(ErrorCode error) {
            var errors = new HashMap<TopicPartition, ErrorCode>();
            partitions.forEach(partition -> errors.put(partition, error));
            onResults.accept(errors);
        }
    }

    private final int brokerId;
    private final PeerChannels channels;
    private final BrokerClient client;
    private final MarkerAppender local;
    private final ConcurrentHashMap<Integer, Destination> destinations = new ConcurrentHashMap<>();

    /// @param channels supplies the event loops of local appends
    /// @param local writes markers to the partitions that this broker leads
    public MarkerSender(
            int brokerId, BrokerClient client, PeerChannels channels, MarkerAppender local) {
        this.brokerId = brokerId;
        this.client = client;
        this.channels = channels;
        this.local = local;
    }

    /// See [dev.odradek.groups.transaction.TransactionCluster#writeMarkers].
    public void write(
            TransactionMarkers markers, Consumer<Map<TopicPartition, ErrorCode>> onResults) {
        ClusterImage image = client.image().get();
        var settled = new HashMap<TopicPartition, ErrorCode>();
        Map<Integer, List<TopicPartition>> byLeader = new LinkedHashMap<>();
        for (TopicPartition partition : markers.partitions()) {
            PartitionRegistration registration =
                    image.topics().partition(partition.topic(), partition.partition());
            if (registration == null) {
                // The partition was deleted, so it needs no marker. It cannot be too new for this
                // image, because it already existed when it was added to the transaction.
                settled.put(partition, ErrorCode.NONE);
            } else if (registration.leader() == PartitionRegistration.NO_LEADER) {
                settled.put(partition, ErrorCode.LEADER_NOT_AVAILABLE);
            } else {
                byLeader.computeIfAbsent(registration.leader(), _ -> new ArrayList<>())
                        .add(partition);
            }
        }
        if (!settled.isEmpty()) {
            onResults.accept(settled);
        }
        byLeader.forEach((leader, partitions) -> {
            if (leader == brokerId) {
                sendLocally(new PendingMarkers(markers, partitions, onResults));
            } else {
                Destination destination = destinations.computeIfAbsent(leader, Destination::new);
                if (destination.add(new PendingMarkers(markers, partitions, onResults))) {
                    destination.sendNext();
                }
            }
        });
    }

    private void sendLocally(PendingMarkers pending) {
        TaskQueue loop = channels.loopFor(pending.markers().producerId());
        boolean isAccepted =
                loop.tryExecute(() ->
                        writeLocally(
                                loop,
                                pending.markers(),
                                pending.partitions(),
                                pending.onResults()));
        if (!isAccepted) {
            pending.fail(ErrorCode.NETWORK_EXCEPTION);
        }
    }

    private void writeLocally(
            TaskQueue loop,
            TransactionMarkers markers,
            List<TopicPartition> partitions,
            Consumer<Map<TopicPartition, ErrorCode>> onResults) {
        var end =
                new TransactionEnd(
                        markers.producerId(),
                        markers.producerEpoch(),
                        new EndTxnMarker(markers.committed(), markers.coordinatorEpoch()),
                        markers.transactionVersion());
        for (TopicPartition partition : partitions) {
            try {
                local.append(
                        loop, end, partition, error -> onResults.accept(Map.of(partition, error)));
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                // Report an error, or the marker is never retried and the transaction never
                // completes.
                bugs.report("appending a transaction marker to ", partition.toString(), bug);
                onResults.accept(Map.of(partition, ErrorCode.UNKNOWN_SERVER_ERROR));
            }
        }
    }

    private static WriteTxnMarkersRequest request(List<PendingMarkers> pending) {
        var request = new WriteTxnMarkersRequest();
        for (PendingMarkers each : pending) {
            TransactionMarkers markers = each.markers();
            var marker =
                    new WritableTxnMarker()
                            .producerId(markers.producerId())
                            .producerEpoch(markers.producerEpoch())
                            .coordinatorEpoch(markers.coordinatorEpoch())
                            .transactionResult(markers.committed())
                            .transactionVersion((byte) markers.transactionVersion());
            each.partitions().stream()
                    .collect(
                            groupingBy(
                                    TopicPartition::topic,
                                    LinkedHashMap::new,
                                    mapping(TopicPartition::partition, toList())))
                    .forEach((topic, indexes) ->
                            marker.topics()
                                    .add(
                                            new WritableTxnMarkerTopic()
                                                    .name(topic)
                                                    .partitionIndexes(indexes)));
            request.markers().add(marker);
        }
        return request;
    }

    private void onResponse(List<PendingMarkers> pending, WriteTxnMarkersResponse response) {
        var byProducer = new HashMap<Long, Map<TopicPartition, ErrorCode>>();
        for (var marker : response.markers()) {
            var errors = byProducer.computeIfAbsent(marker.producerId(), _ -> new HashMap<>());
            for (var topic : marker.topics()) {
                for (var partition : topic.partitions()) {
                    errors.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            ErrorCode.of(partition.errorCode()));
                }
            }
        }
        for (PendingMarkers each : pending) {
            var results = byProducer.getOrDefault(each.markers().producerId(), Map.of());
            var errors = new HashMap<TopicPartition, ErrorCode>();
            for (TopicPartition partition : each.partitions()) {
                ErrorCode error = results.getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR);
                errors.put(partition, error);
                if (error != ErrorCode.NONE) {
                    log.debug(
                            "Failed to write a transaction marker to {}, retrying: {}, {}",
                            partition,
                            error,
                            each.markers());
                }
            }
            each.onResults().accept(errors);
        }
    }

    /// The markers for another broker.
    private final class Destination extends Outbox<PendingMarkers> {
        private final int id;

        private Destination(int id) {
            this.id = id;
        }

        @Override
        protected void send(List<PendingMarkers> sent) {
            client.send(
                    id,
                    Apis.WRITE_TXN_MARKERS,
                    request(sent),
                    response -> complete(() -> onResponse(sent, response)),
                    e -> complete(() -> onFailure(sent, e.reason())));
        }

        /// The queued markers are still sent. Otherwise the retries of a marker whose partition is
        /// stalled could overtake them each time.
        private void onFailure(List<PendingMarkers> sent, String reason) {
            log.debug("Failed to send transaction markers to broker {}, retrying: {}", id, reason);
            sent.forEach(pending -> pending.fail(ErrorCode.NETWORK_EXCEPTION));
        }
    }
}
