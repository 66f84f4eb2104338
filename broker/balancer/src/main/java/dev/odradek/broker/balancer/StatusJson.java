package dev.odradek.broker.balancer;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.fence.EarlyFenceCounts;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonText;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Writes the state of the balancer for `/balancer` and the console. Unknown values are null, and
/// times are given as ages, so that the reader's clock does not matter.
final class StatusJson {
    /// The maximum length of each list of moves. The totals include all moves.
    static final int MOVES_MAX = 1_000;

    private final BalancerStatus status;
    private final int controllerId;
    private final long nowMs;
    private final DirectoryPaths paths;

    /// @param nowMs the controller's monotonic time
    StatusJson(BalancerStatus status, int controllerId, long nowMs) {
        this.status = status;
        this.controllerId = controllerId;
        this.nowMs = nowMs;
        this.paths = new DirectoryPaths(status);
    }

    String text() {
        return new JsonLines()
                .line(this::settings)
                .line(this::totals)
                .line(this::earlyFences)
                .line(json -> json.list("problems", status.problems()))
                .list("obstacles", status.obstacles(), StatusJson::obstacle)
                .list("slowBrokers", status.slowness().brokers(), this::slowBroker)
                .list("brokers", status.brokers(), this::broker)
                .list("running", first(status.running()), this::running)
                .list("planned", first(status.planned()), this::planned)
                .toString();
    }

    private void settings(JsonText json) {
        BalancerSettings settings = status.settings();
        json.field("mode", word(settings.mode()))
                .list("drain", List.copyOf(settings.drain()))
                .field("diskPercent", settings.diskPercent())
                .field("bytesPerSecond", settings.bytesPerSecond())
                .field("controller", controllerId)
                .field("planAgeMs", age(status.plannedMs()));
    }

    private void totals(JsonText json) {
        json.field("runningMoves", status.running().size())
                .field("stuckMoves", status.stuckMoves())
                .field("plannedMoves", status.planned().size())
                .field("remainingBytes", BalancerMetrics.remainingBytes(status))
                .field("finishedMoves", status.counters().finished())
                .field("movedBytes", status.counters().movedBytes());
    }

    private void earlyFences(JsonText json) {
        EarlyFenceCounts counts = status.earlyFences();
        json.name("earlyFences")
                .open()
                .field("fences", counts.fences())
                .field("falseAlarms", counts.falseAlarms())
                .field("longestSilenceMs", counts.longestSilenceMs())
                .close();
    }

    private static void obstacle(JsonText json, Obstacle obstacle) {
        json.field("goal", word(obstacle.goal()))
                .field("broker", known(obstacle.brokerId()))
                .field("partitions", obstacle.partitions())
                .field("needsOperator", obstacle.needsOperator())
                .field("explanation", obstacle.explanation());
    }

    private void slowBroker(JsonText json, SlownessStatus.Broker broker) {
        json.field("id", broker.id())
                .field("state", word(broker.state()))
                .field("forMs", age(broker.sinceMs()))
                .list("stalledDirectories", broker.stalledDirectories())
                .field("reason", broker.reason());
    }

    private void broker(JsonText json, BalancerStatus.Broker broker) {
        json.field("id", broker.id())
                .field("rack", broker.rack())
                .field("fenced", broker.isFenced())
                .field("fencedForMs", age(broker.fencedSinceMs()))
                .field("draining", broker.isDraining())
                .field("slow", broker.isSlow())
                .field("full", broker.isFull())
                .field("paced", broker.isPaced())
                .field("replicas", broker.replicas())
                .field("leaders", broker.leaders())
                .struct("load", broker.load(), load -> load(json, load));
    }

    private void load(JsonText json, BalancerStatus.Load load) {
        json.open()
                .field("sizeBytes", load.sizeBytes())
                .field("bytesInPerSecond", load.bytesInPerSecond())
                .field("bytesOutPerSecond", load.bytesOutPerSecond())
                .field("polled", load.isPolled())
                .field("ageMs", age(load.reportedMs()))
                .structs(
                        "directories",
                        List.copyOf(load.directories().values()),
                        directory -> directory(json, directory))
                .close();
    }

    private static void directory(JsonText json, DirectoryLoad directory) {
        json.open()
                .field("path", directory.path())
                .field("capacityBytes", directory.capacityBytes())
                .field("usedBytes", directory.usedBytes())
                .close();
    }

    private void running(JsonText json, BalancerStatus.Running move) {
        change(json, move.topic(), move.partition(), move.change());
        json.field("bytes", known(move.totalBytes()))
                .field("copiedBytes", move.copiedBytes())
                .field("runningForMs", age(move.startedMs()))
                .field("stuckForMs", move.stall() == null ? null : age(move.stall().sinceMs()))
                .field("goal", word(move.goal()))
                .field("reason", move.goal() == null ? null : move.reason());
    }

    private void planned(JsonText json, Move move) {
        change(json, move.topic(), move.partition(), move.change());
        json.field("bytes", known(move.bytes()))
                .field("goal", word(move.goal()))
                .field("reason", move.reason());
    }

    private void change(JsonText json, String topic, PartitionId partition, Move.Change change) {
        json.field("topic", topic).field("partition", partition.partition());
        switch (change) {
            case Move.Replicas replicas ->
                    json.list("from", replicas.from()).list("to", replicas.to());
            case Move.Directory(int brokerId, Uuid from, Uuid to) ->
                    json.field("broker", brokerId)
                            .field("fromDirectory", path(brokerId, from))
                            .field("toDirectory", path(brokerId, to));
        }
    }

    private String path(int brokerId, Uuid directory) {
        return paths.find(brokerId, directory).orElseGet(directory::toString);
    }

    private @Nullable Long age(long sinceMs) {
        return sinceMs < 0 ? null : (Long) Math.max(0, nowMs - sinceMs);
    }

    private static @Nullable Long known(long value) {
        return value < 0 ? null : (Long) value;
    }

    private static @Nullable String word(@Nullable Enum<?> value) {
        return value == null ? null : value.name().toLowerCase(Locale.ROOT);
    }

    private static <T> List<T> first(List<T> moves) {
        return moves.subList(0, Math.min(moves.size(), MOVES_MAX));
    }
}
