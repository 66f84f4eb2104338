package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the log directory of each replica on this broker to the controller, retrying until it is
/// acknowledged (KIP-858). One request is in flight at a time, and it batches the pending
/// assignments.
@OwnedBy("the lifecycle queue")
public final class DirectoryAssignments {
    private static final Logger log = LoggerFactory.getLogger(DirectoryAssignments.class);
    private static final long RETRY_MS = 500;
    private static final long RETRY_MS_MAX = 5_000;
    private static final long UNREGISTERED_BACKOFF_MS = 20;

    /// Kafka's AssignmentsManager.MAX_ASSIGNMENTS_PER_REQUEST.
    private static final int ASSIGNMENTS_MAX = 2_250;

    private final int brokerId;
    private final TaskQueue queue;
    private final BiConsumer<AssignReplicasToDirsRequest, Consumer<AssignReplicasToDirsResponse>>
            controller;
    private final LongSupplier brokerEpoch;
    private final Map<PartitionId, Uuid> pending = new LinkedHashMap<>();
    // The callbacks of the pending assignments. Sets, because some callers repeat an assignment
    // until it is acknowledged.
    private final Map<PartitionId, Set<Runnable>> listeners = new HashMap<>();
    // The pending assignments that must be sent a second time after the controller has responded.
    // See [#restore].
    private final Set<PartitionId> repeated = new HashSet<>();
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    // Used to log a repeated error only once.
    private ErrorCode lastError = ErrorCode.NONE;
    private boolean isInFlight;
    private volatile int pendingCount;
    private volatile boolean isSupported = true;

    /// @param controller sends a request; the response may arrive on any thread
    public DirectoryAssignments(
            int brokerId,
            TaskQueue queue,
            BiConsumer<AssignReplicasToDirsRequest, Consumer<AssignReplicasToDirsResponse>>
                    controller,
            LongSupplier brokerEpoch) {
        this.brokerId = brokerId;
        this.queue = queue;
        this.controller = controller;
        this.brokerEpoch = brokerEpoch;
    }

    /// Sets whether `metadata.version` has directory assignments. While it does not, they complete
    /// without a request, which a controller older than Kafka 3.7 could not take. May be called on
    /// any thread.
    void setSupported(boolean supported) {
        isSupported = supported;
    }

    /// Reports that the replica is in `directory`, replacing any pending assignment for it. May be
    /// called on any thread.
    ///
    /// @param done runs on the queue once the controller has accepted or permanently rejected the
    ///   replica's latest assignment
    public void assign(Uuid topicId, int partition, Uuid directory, Runnable done) {
        submit(new PartitionId(topicId, partition), directory, false, done);
    }

    /// Like [#assign], for a replica that may be assigned to a lost or replaced directory. The
    /// assignment is sent twice, because the controller does not elect a replica in the same change
    /// that restores its directory. Without the second request, a partition with no other in-sync
    /// replica would stay without a leader.
    public void restore(Uuid topicId, int partition, Uuid directory) {
        submit(new PartitionId(topicId, partition), directory, true, () -> {});
    }

    private void submit(PartitionId replica, Uuid directory, boolean isRepeated, Runnable done) {
        queue.execute(() -> {
            if (isRepeated) {
                repeated.add(replica);
            } else {
                repeated.remove(replica);
            }
            pending.put(replica, directory);
            pendingCount = pending.size();
            listeners.computeIfAbsent(replica, _ -> new LinkedHashSet<>()).add(done);
            sendPending();
        });
    }

    /// The number of assignments that the controller has not acknowledged yet. May be called on any
    /// thread.
    public int pending() {
        return pendingCount;
    }

    private void sendPending() {
        if (isInFlight || pending.isEmpty()) {
            return;
        }
        isInFlight = true;
        if (brokerEpoch.getAsLong() < 0) {
            retryAfter(UNREGISTERED_BACKOFF_MS);
            return;
        }
        Map<PartitionId, Uuid> sent = new LinkedHashMap<>();
        for (Map.Entry<PartitionId, Uuid> entry : pending.entrySet()) {
            if (sent.size() == ASSIGNMENTS_MAX) {
                break;
            }
            sent.put(entry.getKey(), entry.getValue());
        }
        if (isSupported) {
            controller.accept(
                    request(sent), response -> queue.execute(() -> onResponse(sent, response)));
        } else {
            complete(sent);
        }
    }

    private AssignReplicasToDirsRequest request(Map<PartitionId, Uuid> assignments) {
        var request =
                new AssignReplicasToDirsRequest()
                        .brokerId(brokerId)
                        .brokerEpoch(brokerEpoch.getAsLong());
        Map<Uuid, AssignReplicasToDirsRequest.DirectoryData> directories = new LinkedHashMap<>();
        Map<Uuid, Map<Uuid, AssignReplicasToDirsRequest.TopicData>> topics = new HashMap<>();
        assignments.forEach((replica, directoryId) -> {
            var directory =
                    directories.computeIfAbsent(
                            directoryId,
                            id -> new AssignReplicasToDirsRequest.DirectoryData().id(id));
            topics.computeIfAbsent(directoryId, _ -> new HashMap<>())
                    .computeIfAbsent(
                            replica.topicId(),
                            id -> {
                                var topic = new AssignReplicasToDirsRequest.TopicData().topicId(id);
                                directory.topics().add(topic);
                                return topic;
                            })
                    .partitions()
                    .add(
                            new AssignReplicasToDirsRequest.PartitionData()
                                    .partitionIndex(replica.partition()));
        });
        request.directories().addAll(directories.values());
        return request;
    }

    private void retryAfter(long ms) {
        queue.schedule(
                ms,
                () -> {
                    isInFlight = false;
                    sendPending();
                });
    }

    private void onResponse(Map<PartitionId, Uuid> sent, AssignReplicasToDirsResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE && error != ErrorCode.UNSUPPORTED_VERSION) {
            if (error != lastError) {
                lastError = error;
                log.warn(
                        "Failed to report the log directories of {} replicas to the controller,"
                                + " retrying: {}",
                        sent.size(),
                        error);
            }
            retryAfter(backoff.onFailure());
            return;
        }
        lastError = ErrorCode.NONE;
        backoff.onSuccess();
        // Do not retry UNSUPPORTED_VERSION or per-partition errors: a cluster with an older
        // metadata version does not store assignments, and a rejected replica is no longer on this
        // broker.
        complete(sent);
    }

    private void complete(Map<PartitionId, Uuid> sent) {
        isInFlight = false;
        sent.forEach((replica, directory) -> {
            if (directory.equals(pending.get(replica)) && !repeated.remove(replica)) {
                pending.remove(replica);
                Objects.requireNonNull(listeners.remove(replica)).forEach(Runnable::run);
            }
        });
        pendingCount = pending.size();
        sendPending();
    }
}
