package dev.odradek.broker.simulation.node;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.record.BatchScanner;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// The requests of one connection that have started and not completed. It classifies them by their
/// content, and shares no code with the pipeline that it checks.
final class ConnectionOrder {
    private static final int UNPROTECTED_MAX = 5;

    private final Map<Object, Message> running = new LinkedHashMap<>();
    private final Set<Object> unprotected = new HashSet<>();
    private final BiConsumer<NamedInvariant, String> onViolation;

    ConnectionOrder(BiConsumer<NamedInvariant, String> onViolation) {
        this.onViolation = onViolation;
    }

    /// @param id identifies the request until [#onComplete]
    void onStart(Object id, Message request) {
        running.forEach((earlierId, earlier) -> {
            if (!mayOverlap(earlier, request)) {
                onViolation.accept(
                        PipelineChecks.REQUESTS_RUN_IN_ORDER,
                        "%s (%s) starts before %s (%s) has completed"
                                .formatted(id, nameOf(request), earlierId, nameOf(earlier)));
            }
        });
        running.put(id, request);
        if (request instanceof ProduceRequest produce && isUnprotected(produce)) {
            unprotected.add(id);
            if (unprotected.size() > UNPROTECTED_MAX) {
                onViolation.accept(
                        PipelineChecks.DUPLICATES_BOUNDED,
                        unprotected.size() + " Produce requests without a producer ID overlap");
            }
        }
    }

    void onComplete(Object id) {
        running.remove(id);
        unprotected.remove(id);
    }

    private static boolean mayOverlap(Message earlier, Message later) {
        return (earlier instanceof ProduceRequest && later instanceof ProduceRequest)
                || (isFromReplica(earlier) && isFromReplica(later));
    }

    private static boolean isFromReplica(Message request) {
        return switch (request) {
            case FetchRequest fetch ->
                    fetch.replicaId() >= 0 || fetch.replicaState().replicaId() >= 0;
            case ListOffsetsRequest lookup -> lookup.replicaId() >= 0;
            case OffsetForLeaderEpochRequest lookup -> lookup.replicaId() >= 0;
            default -> false;
        };
    }

    /// Whether a retry would write duplicates. Nothing is retried with `acks=0`, and the offsets of
    /// a mirror's write protect it as a producer ID does.
    private static boolean isUnprotected(ProduceRequest request) {
        return request.acks() != 0
                && !CopyWrite.matches(request)
                && request.topicData().stream()
                        .flatMap(topic -> topic.partitionData().stream())
                        .map(data -> BufferedRecords.bufferOf(data.records()).duplicate())
                        .map(bytes -> new BatchScanner().over(bytes))
                        .anyMatch(scanner -> !scanner.next() || scanner.batch().producerId() < 0);
    }

    private static String nameOf(Message request) {
        return request.getClass().getSimpleName();
    }
}
