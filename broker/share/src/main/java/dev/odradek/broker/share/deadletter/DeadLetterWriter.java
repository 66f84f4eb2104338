package dev.odradek.broker.share.deadletter;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/// Writes records to the dead-letter topics of share groups, at least once.
///
/// While a topic is unavailable, the writer retries without limit. It gives up on records, and logs
/// their offsets, only if the settings or the topic's leader rule out writing them.
///
/// Kafka's few retries may not outlast a failover, and then lose records silently. Wrong settings
/// cause no wait, because a group that ran on Kafka must not stop on Odradek.
///
/// Thread-safe.
public final class DeadLetterWriter {
    private static final int MESSAGES_PER_INTERVAL = 10;
    private static final long LOG_INTERVAL_MS = 60_000;

    private final DeadLetterJob.Context context;
    private final Map<String, DeadLetterMeters> meters = new ConcurrentHashMap<>();

    /// @param queue runs the jobs and their callbacks, none of which block
    /// @param requestTimeoutMs the timeout of the requests that `topics` sends
    public DeadLetterWriter(
            DeadLetterTopics topics, TaskQueue queue, Clock clock, int requestTimeoutMs) {
        this.context =
                new DeadLetterJob.Context(
                        topics,
                        queue,
                        clock,
                        // An attempt reads the log before it sends its request.
                        2L * requestTimeoutMs,
                        new RequestSlots(),
                        RateLimitedLog.perInterval(
                                LoggerFactory.getLogger(DeadLetterWriter.class),
                                clock,
                                MESSAGES_PER_INTERVAL,
                                LOG_INTERVAL_MS));
    }

    /// Starts writing one record for each offset. Returns at once, so the caller may hold a lock.
    ///
    /// @param ranges in offset order
    /// @param onDone called when all records are written or given up on; not called if the source
    ///   becomes inactive or the node shuts down first
    public void write(DeadLetterSource source, List<DeadLetterRange> ranges, Runnable onDone) {
        context.queue()
                .tryExecute(() ->
                        new DeadLetterJob(
                                        context, source, ranges, metersOf(source.groupId()), onDone)
                                .attempt());
    }

    /// Returns a live view of the meters by group ID. They outlast the group's members, so that an
    /// operator sees failures afterwards.
    public Map<String, DeadLetterMeters> meters() {
        return meters;
    }

    private DeadLetterMeters metersOf(String groupId) {
        if (!meters.containsKey(groupId)) {
            // Bounds the map by the number of groups that have a dead-letter topic.
            meters.keySet()
                    .removeIf(id -> context.topics().route(id, 0) instanceof DeadLetterRoute.None);
        }
        return meters.computeIfAbsent(groupId, _ -> new DeadLetterMeters(context.clock()));
    }
}
