package dev.odradek.broker.simulation.node;

import dev.odradek.broker.partition.Partition;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Follows the advice of a node that refuses to start with two copies of a partition. That happens
/// if the broker got the replica again, or a new topic of that name, while the directory with the
/// first copy was offline.
final class DuplicateReplicas {
    private static final Pattern REFUSAL =
            Pattern.compile(
                    "(\\S+): duplicate log directory: the partition also exists in (\\S+);");

    private final ClusterNode node;

    private List<Path> servedCopies = List.of();

    DuplicateReplicas(ClusterNode node) {
        this.node = node;
    }

    /// Notes the replicas of a process that has ended.
    void onExit(Collection<Partition> partitions) {

        if (!partitions.isEmpty()) {
            servedCopies = partitions.stream().map(each -> each.log().directory()).toList();
        }
    }

    /// Has the outdated copy removed before the next start.
    ///
    /// @return false unless a failed directory explains the refusal
    boolean remove(String reason) {
        Matcher copies = REFUSAL.matcher(reason);
        Optional<Path> outdated =
                copies.find()
                        ? Stream.of(copies.group(1), copies.group(2))
                                .map(Path::of)
                                .filter(copy ->
                                        node.machine.disk().hasEverHadTrouble(copy)
                                                && !servedCopies.contains(copy))
                                .findFirst()
                        : Optional.empty();
        if (outdated.isPresent() && !node.awaitsMaintenance()) {
            node.beforeStart(disk -> {
                disk.deleteTree(outdated.get());
                return true;
            });
        }
        return outdated.isPresent();
    }
}
