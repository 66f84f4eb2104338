package dev.odradek.broker.request.transaction;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import dev.odradek.wire.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import dev.odradek.wire.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import dev.odradek.wire.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles WriteTxnMarkers, with which a transaction coordinator writes markers to the partitions
/// that this broker leads. Markers for `__consumer_offsets` go through the group coordinator's
/// shards, which need them to apply transactional offset commits. Source: Kafka 4.3.1 KafkaApis.
public final class WriteTxnMarkersHandler
        implements RequestHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse> {
    private static final Logger log = LoggerFactory.getLogger(WriteTxnMarkersHandler.class);

    private final MarkerAppender markers;
    private final int timeoutMs;
    private final MarkerConnections connections = new MarkerConnections();

    /// @param timeoutMs how long to wait for markers to be replicated
    public WriteTxnMarkersHandler(MarkerAppender markers, int timeoutMs) {
        this.markers = markers;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public Api<WriteTxnMarkersRequest, WriteTxnMarkersResponse> api() {
        return Apis.WRITE_TXN_MARKERS;
    }

    /// Returns the response to an unexpected failure: REQUEST_TIMED_OUT, which makes the
    /// coordinator resend the markers.
    @Override
    public WriteTxnMarkersResponse failure(WriteTxnMarkersRequest request, short version) {
        return api().errorReply(request, version, ErrorCode.REQUEST_TIMED_OUT);
    }

    @Override
    public void handle(
            RequestContext context,
            WriteTxnMarkersRequest request,
            Responder<WriteTxnMarkersResponse> reply) {
        if (connections.isSuperseded(context)) {
            reply.closeConnection("its coordinator has sent markers on a newer connection");
            return;
        }
        var result = new DelayedResponse(context, reply);
        for (WritableTxnMarker marker : request.markers()) {
            var end =
                    new TransactionEnd(
                            marker.producerId(),
                            marker.producerEpoch(),
                            new EndTxnMarker(marker.transactionResult(), marker.coordinatorEpoch()),
                            marker.transactionVersion());
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                for (int index : topic.partitionIndexes()) {
                    DelayedResponse.PendingMarker pending = result.await(end, topic.name(), index);
                    pending.abandon =
                            markers.append(
                                    context.loop(),
                                    end,
                                    new TopicPartition(topic.name(), index),
                                    pending);
                }
            }
        }
        result.allStarted();
    }

    /// The response to one request. It is sent when the last marker is replicated, or on timeout.
    @OwnedBy("the connection's event loop")
    private final class DelayedResponse {
        private final RequestContext context;
        private final Responder<WriteTxnMarkersResponse> reply;
        private final Map<Long, Map<String, WritableTxnMarkerTopicResult>> results =
                new LinkedHashMap<>();
        private final Set<PendingMarker> waiting = new LinkedHashSet<>();
        private @Nullable ScheduledTask timer;
        private boolean started;

        DelayedResponse(RequestContext context, Responder<WriteTxnMarkersResponse> reply) {
            this.context = context;
            this.reply = reply;
        }

        /// A marker that is being written or replicated.
        private final class PendingMarker implements CommitWaiter {
            private final WritableTxnMarkerPartitionResult result;
            private Runnable abandon = () -> {};

            PendingMarker(WritableTxnMarkerPartitionResult result) {
                this.result = result;
            }

            @Override
            public void onComplete(ErrorCode error) {
                if (context.loop().isOwner()) {
                    completeMarker(this, error);
                    return;
                }
                if (!context.loop().tryExecute(() -> completeMarker(this, error))) {
                    log.debug(
                            "Dropped a WriteTxnMarkers result for {} because its event loop has"
                                    + " shut down",
                            context.connection());
                }
            }
        }

        PendingMarker await(TransactionEnd end, String topic, int index) {
            var result = new WritableTxnMarkerPartitionResult().partitionIndex(index);
            results.computeIfAbsent(end.producerId(), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(topic, name -> new WritableTxnMarkerTopicResult().name(name))
                    .partitions()
                    .add(result);
            var pending = new PendingMarker(result);
            waiting.add(pending);
            return pending;
        }

        void allStarted() {
            started = true;
            if (waiting.isEmpty()) {
                respond();
            } else {
                timer = context.loop().schedule(timeoutMs, this::onTimeout);
            }
        }

        private void completeMarker(PendingMarker pending, ErrorCode error) {
            if (waiting.remove(pending)) {
                pending.result.errorCode(error.code());
                if (started && waiting.isEmpty()) {
                    respond();
                }
            }
        }

        private void onTimeout() {
            for (PendingMarker pending : List.copyOf(waiting)) {
                pending.abandon.run();
                completeMarker(pending, ErrorCode.REQUEST_TIMED_OUT);
            }
        }

        private void respond() {
            if (timer != null) {
                timer.cancel();
            }
            var response = new WriteTxnMarkersResponse();
            results.forEach((producerId, topics) ->
                    response.markers()
                            .add(
                                    new WritableTxnMarkerResult()
                                            .producerId(producerId)
                                            .topics(List.copyOf(topics.values()))));
            reply.send(response);
        }
    }
}
