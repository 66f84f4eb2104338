package dev.odradek.broker.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.copy.RecordCopier;
import dev.odradek.broker.mirror.groups.GroupFollower;
import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.metadata.TopicMirror;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies topics, records and group offsets until it is closed. Call it on the clusters' event
/// loop.
public final class Mirror implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    /// The pause between two calls of [TopicFollower#follow] grows by [Options#intervalMs] for
    /// every this many mirrored topics, because each call reads the configs of all topics.
    private static final int TOPICS_PER_INTERVAL = 500;

    /// Both pauses grow by [Options#intervalMs] for every this many mirrored partitions, because
    /// each round reads the leaders or the end offsets of all of them.
    private static final int PARTITIONS_PER_INTERVAL = 2_000;

    private static final long AFTER_CREATION_MS = 200;

    /// The number of consecutive attempts to copy topics or group offsets that a problem must
    /// hinder before it is logged. Most problems last for only one or two.
    private static final int ROUNDS_UNTIL_WARNING = 3;

    /// Completes "Topic NAME" for a selected topic that is an ordinary topic on the target.
    static final String SKIPPED =
            "is skipped: on the target it was stopped earlier, or never was a mirror";

    /// @param bytesPerSecond 0 for no limit
    /// @param replicationFactor of new mirrors; null to derive it from each source topic
    /// @param intervalMs the pause between two rounds of copying topic metadata, and between two
    ///   rounds of copying group offsets
    public record Options(
            Selection topics,
            Selection groups,
            long bytesPerSecond,
            @Nullable Short replicationFactor,
            long intervalMs) {}

    private final TaskQueue loop;
    private final long intervalMs;
    private final TopicFollower topics;
    private final GroupFollower groups;

    /// For topics and for group offsets: each problem that prevents copying, and the number of
    /// consecutive attempts in which it has occurred.
    private final Map<String, Map<String, Integer>> obstacles = new TreeMap<>();

    private boolean closed;

    public Mirror(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            RandomGenerator random,
            Options options) {
        this.loop = target.loop();
        this.intervalMs = options.intervalMs();
        this.topics =
                new TopicFollower(
                        source,
                        target,
                        clock,
                        options.topics(),
                        options.bytesPerSecond(),
                        random,
                        options.replicationFactor());
        this.groups = new GroupFollower(source, target, clock, options.groups(), topics);
    }

    public void start() {
        repeat(
                "Topics",
                () -> topics.follow().thenApply(_ -> topicObstacles()),
                this::topicPauseMs);
        repeat("Group offsets", groups::follow, this::groupPauseMs);
    }

    public RecordCopier copier() {
        return topics.copier();
    }

    public Map<String, TopicMirror> mirrors() {
        return topics.mirrors();
    }

    /// See [GroupFollower#ageMs].
    public long offsetsAgeMs() {
        return groups.ageMs();
    }

    /// Returns the problems of the latest attempts to copy topics and group offsets.
    public List<String> obstacles() {
        return obstacles.values().stream().flatMap(each -> each.keySet().stream()).toList();
    }

    private List<String> topicObstacles() {
        return Stream.concat(
                        topics.obstacles().stream(),
                        topics.skipped().stream().map(name -> "Topic " + name + " " + SKIPPED))
                .toList();
    }

    private long topicPauseMs() {
        return topics.hasCreated()
                ? AFTER_CREATION_MS
                : Math.max(
                        groupPauseMs(), intervalMs * (1 + mirrors().size() / TOPICS_PER_INTERVAL));
    }

    private long groupPauseMs() {
        return intervalMs * (1 + copier().progress().size() / PARTITIONS_PER_INTERVAL);
    }

    private void repeat(
            String kind, Supplier<CompletableFuture<List<String>>> round, Supplier<Long> pauseMs) {
        if (closed) {
            return;
        }
        var _ =
                completedFuture(round)
                        .thenCompose(Supplier::get)
                        .exceptionally(failure ->
                                List.of(kind + " are waiting: " + MirrorException.reason(failure)))
                        .whenComplete((found, bug) -> {
                            if (bug != null) {
                                LOG.error("{} could not be copied, retrying", kind, bug);
                            } else {
                                report(kind, found);
                            }
                            loop.schedule(pauseMs.get(), () -> repeat(kind, round, pauseMs));
                        });
    }

    private void report(String kind, List<String> found) {
        Map<String, Integer> before = obstacles.getOrDefault(kind, Map.of());
        var now = new TreeMap<String, Integer>();
        for (String obstacle : found) {
            int rounds = before.getOrDefault(obstacle, 0) + 1;
            now.put(obstacle, rounds);
            if (rounds == ROUNDS_UNTIL_WARNING) {
                LOG.warn("{}", obstacle);
            }
        }
        obstacles.put(kind, now);
    }

    @Override
    public void close() {
        closed = true;
        topics.close();
    }
}
