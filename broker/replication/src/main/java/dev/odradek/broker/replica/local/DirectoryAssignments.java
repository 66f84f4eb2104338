package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.ErrorCode;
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

/// Tells the controller in which log directory each replica of this broker lies, until it knows
/// (KIP-858). One request at a time, with all that has come meanwhile.
@OwnedBy("the lifecycle queue")
public final class DirectoryAssignments {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.metadata.DirectoryAssignments");
    private static final long RETRY_MS = 500;
    private static final long RETRY_MS_MAX = 5_000;
    private static final long UNREGISTERED_MS = 20;

    /// Kafka's AssignmentsManager.MAX_ASSIGNMENTS_PER_REQUEST.
    private static final int ASSIGNMENTS_MAX = 2_250;

    private final int brokerId;
    private final TaskQueue queue;
    private final BiConsumer<AssignReplicasToDirsRequest, Consumer<AssignReplicasToDirsResponse>>
            controller;
    private final LongSupplier brokerEpoch;
    private final Map<Replica, Uuid> waiting = new LinkedHashMap<>();
    // Who is to hear of it, by those that wait. Sets, since some say the same until it is known.
    private final Map<Replica, Set<Runnable>> listeners = new HashMap<>();
    // Those of the waiting that are sent once more after the controller has responded.
    private final Set<Replica> repeated = new HashSet<>();
    private final ExponentialBackoff refused = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    // Said once, not each time.
    private ErrorCode lastError = ErrorCode.NONE;
    private boolean asking;
    private volatile int waitingCount;

    /// A replica of this broker.
    private record Replica(Uuid topicId, int partition) {}

    /// @param controller sends a request; the answer may come on any thread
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

    /// The replica lies in `directory`; takes the place of what was said of it before. Any thread.
    ///
    /// @param done runs once the controller knows, or does not want to; where something else was
    ///   said of the replica before that, once it knows the last of it. On the queue.
    public void assign(Uuid topicId, int partition, Uuid directory, Runnable done) {
        submit(new Replica(topicId, partition), directory, false, done);
    }

    /// As [#assign], for a replica that may have been reported as lost. It is sent twice, because a
    /// controller does not elect a replica in the change that restores its directory: a partition
    /// with no other in-sync replica would stay without a leader.
    public void restore(Uuid topicId, int partition, Uuid directory) {
        submit(new Replica(topicId, partition), directory, true, () -> {});
    }

    private void submit(Replica replica, Uuid directory, boolean isRepeated, Runnable done) {
        queue.execute(() -> {
            if (isRepeated) {
                repeated.add(replica);
            } else {
                repeated.remove(replica);
            }
            waiting.put(replica, directory);
            waitingCount = waiting.size();
            listeners.computeIfAbsent(replica, _ -> new LinkedHashSet<>()).add(done);
            ask();
        });
    }

    /// Replicas of which the controller does not know yet where they lie; any thread.
    public int waiting() {
        return waitingCount;
    }

    private void ask() {
        if (asking || waiting.isEmpty()) {
            return;
        }
        asking = true;
        if (brokerEpoch.getAsLong() < 0) {
            askAgain(UNREGISTERED_MS);
            return;
        }
        Map<Replica, Uuid> sent = new LinkedHashMap<>();
        for (Map.Entry<Replica, Uuid> entry : waiting.entrySet()) {
            if (sent.size() == ASSIGNMENTS_MAX) {
                break;
            }
            sent.put(entry.getKey(), entry.getValue());
        }
        controller.accept(request(sent), response -> queue.execute(() -> onAnswer(sent, response)));
    }

    private AssignReplicasToDirsRequest request(Map<Replica, Uuid> assignments) {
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

    private void askAgain(long ms) {
        queue.schedule(
                ms,
                () -> {
                    asking = false;
                    ask();
                });
    }

    private void onAnswer(Map<Replica, Uuid> sent, AssignReplicasToDirsResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE && error != ErrorCode.UNSUPPORTED_VERSION) {
            if (error != lastError) {
                lastError = error;
                log.warn(
                        "The controller was not told where {} replicas lie: {}",
                        sent.size(),
                        error);
            }
            askAgain(refused.onFailure());
            return;
        }
        lastError = ErrorCode.NONE;
        refused.onSuccess();
        asking = false;
        // An old cluster does not keep them; a replica that is refused is no longer this broker's.
        sent.forEach((replica, directory) -> {
            if (directory.equals(waiting.get(replica)) && !repeated.remove(replica)) {
                waiting.remove(replica);
                Objects.requireNonNull(listeners.remove(replica)).forEach(Runnable::run);
            }
        });
        waitingCount = waiting.size();
        ask();
    }
}
