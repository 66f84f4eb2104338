package dev.odradek.broker.share;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The acknowledgements of one request, by partition. Source: Kafka 4.3.1 KafkaApis.
final class Acknowledgements {
    private static final int FIRST_VERSION_WITH_RENEWAL = 2;

    private final Map<PartitionId, List<Acknowledgement>> byPartition = new LinkedHashMap<>();

    /// The result of the acknowledgements for one partition.
    ///
    /// @param reason the error message, or null
    record Result(PartitionId partition, ErrorCode error, @Nullable String reason) {}

    /// Extracts the acknowledgements piggybacked on a fetch. Partitions without any are omitted.
    static Acknowledgements of(ShareFetchRequest request) {
        var all = new Acknowledgements();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    var of = new PartitionId(topic.topicId(), partition.partitionIndex());
                    for (var each : partition.acknowledgementBatches()) {
                        all.add(of, each.firstOffset(), each.lastOffset(), each.acknowledgeTypes());
                    }
                }
            }
        }
        return all;
    }

    /// Like [#of(ShareFetchRequest)]. The generated classes of the two requests share no type.
    static Acknowledgements of(ShareAcknowledgeRequest request) {
        var all = new Acknowledgements();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var of = new PartitionId(topic.topicId(), partition.partitionIndex());
                for (var each : partition.acknowledgementBatches()) {
                    all.add(of, each.firstOffset(), each.lastOffset(), each.acknowledgeTypes());
                }
            }
        }
        return all;
    }

    private void add(PartitionId partition, long firstOffset, long lastOffset, List<Byte> types) {
        byPartition
                .computeIfAbsent(partition, _ -> new ArrayList<>(1))
                .add(new Acknowledgement(firstOffset, lastOffset, types));
    }

    boolean isEmpty() {
        return byPartition.isEmpty();
    }

    List<PartitionId> partitions() {
        return List.copyOf(byPartition.keySet());
    }

    /// Applies or rejects the acknowledgements of one partition.
    interface Target {
        void acknowledge(
                PartitionId partition,
                List<Acknowledgement> batches,
                StateWriter.Callback callback);
    }

    /// Validates the acknowledgements and passes them to `target`, partition by partition.
    ///
    /// @param isRenewal whether the request is flagged as renewing acquisition locks
    /// @param onComplete receives all results once they are complete, on any thread
    void dispatch(
            short version, boolean isRenewal, Target target, Consumer<List<Result>> onComplete) {
        var results = new ArrayList<Result>(byPartition.size());
        int expected = byPartition.size();
        if (expected == 0) {
            onComplete.accept(results);
            return;
        }
        byPartition.forEach((partition, batches) -> {
            StateWriter.Callback callback =
                    (error, reason) -> {
                        boolean isLast;
                        synchronized (results) {
                            results.add(new Result(partition, error, reason));
                            isLast = results.size() == expected;
                        }
                        if (isLast) {
                            onComplete.accept(results);
                        }
                    };
            if (areValid(batches, version, isRenewal)) {
                target.acknowledge(partition, batches, callback);
            } else {
                callback.onResult(
                        ErrorCode.INVALID_REQUEST,
                        "The acknowledgement batches are out of order or have an invalid"
                                + " acknowledge type.");
            }
        });
    }

    private static boolean areValid(
            List<Acknowledgement> batches, short version, boolean isRenewal) {
        byte typeMax =
                version >= FIRST_VERSION_WITH_RENEWAL && isRenewal
                        ? Acknowledgement.RENEW
                        : Acknowledgement.REJECT;
        long before = -1;
        for (Acknowledgement each : batches) {
            long count = each.lastOffset() - each.firstOffset() + 1;
            int types = each.types().size();
            if (each.lastOffset() < each.firstOffset()
                    || count <= 0
                    || each.firstOffset() < before
                    || types == 0
                    || (types > 1 && types != count)) {
                return false;
            }
            for (byte type : each.types()) {
                if (type < Acknowledgement.GAP || type > typeMax) {
                    return false;
                }
            }
            before = each.lastOffset();
        }
        return true;
    }
}
