package dev.odradek.broker.balancer;

import dev.odradek.balance.Move;
import dev.odradek.broker.balancer.BalancerReport.UnavailableException;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the planned moves in the format of `kafka-reassign-partitions.sh --execute`.
final class PlanJson {
    /// The tool sends all moves in one request, and a controller rejects a larger one.
    static final int MOVES_MAX = 10_000;

    private static final String ANY_DIRECTORY = "any";

    private final BalancerStatus status;
    private final ClusterImage image;
    private final DirectoryPaths paths;

    PlanJson(BalancerStatus status, ClusterImage image) {
        this.status = status;
        this.image = image;
        this.paths = new DirectoryPaths(status);
    }

    /// Omits the moves whose partition has changed since they were planned, because the tool would
    /// undo that change.
    String text() throws UnavailableException {
        if (status.settings().mode() == BalancerMode.OFF) {
            throw new UnavailableException(
                    "The balancer is off. Set odradek.balancer.mode=advise to get a plan");
        }
        if (status.plannedMs() < 0) {
            throw new UnavailableException("The first plan is not ready yet; try again");
        }
        List<Move> moves =
                status.planned().stream().filter(this::isCurrent).limit(MOVES_MAX).toList();
        return new JsonLines()
                .line(json -> json.field("version", 1))
                .list("partitions", moves, this::write)
                .toString();
    }

    private boolean isCurrent(Move move) {
        PartitionRegistration partition = partition(move);
        return partition != null && partition.partitionEpoch() == move.partitionEpoch();
    }

    private @Nullable PartitionRegistration partition(Move move) {
        TopicImage topic = image.topics().topic(move.partition().topicId());
        return topic == null ? null : topic.partitions().get(move.partition().partition());
    }

    private void write(JsonText json, Move move) {
        json.field("topic", move.topic()).field("partition", move.partition().partition());
        switch (move.change()) {
            case Move.Replicas replicas -> write(json, replicas.to(), replicas.directories());
            case Move.Directory directory ->
                    write(
                            json,
                            Objects.requireNonNull(partition(move)).replicas(),
                            Map.of(directory.brokerId(), directory.to()));
        }
    }

    private void write(JsonText json, List<Integer> replicas, Map<Integer, Uuid> directories) {
        json.list("replicas", replicas)
                .list(
                        "log_dirs",
                        replicas.stream().map(id -> path(id, directories.get(id))).toList());
    }

    private String path(int brokerId, @Nullable Uuid directory) {
        return directory == null
                ? ANY_DIRECTORY
                : paths.find(brokerId, directory).orElse(ANY_DIRECTORY);
    }
}
