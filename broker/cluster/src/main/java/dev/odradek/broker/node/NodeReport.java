package dev.odradek.broker.node;

import dev.odradek.broker.peer.PeerChannels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The version and the problems of a node, for the consoles of all brokers.
///
/// @param problems the most urgent ones, in that order
/// @param omitted the number of further problems
/// @param metadataDisk null if it is unknown, or if the metadata is in a log directory
/// @param hasClusterProblems whether the node has also looked for the [ClusterProblems]
public record NodeReport(
        String version,
        String commit,
        List<Directory> directories,
        List<NodeProblem> problems,
        int omitted,
        @Nullable Space metadataDisk,
        boolean hasClusterProblems) {
    /// Keeps a report with the longest topic names well below the size limit of tagged fields.
    static final int PROBLEMS_MAX = 1_000;

    private static final Comparator<NodeProblem> ORDER =
            Comparator.comparing(NodeProblem::kind)
                    .thenComparing(
                            NodeProblem::partition,
                            Comparator.nullsFirst(Comparator.naturalOrder()));

    /// @param failure the reason why the log directory is offline; empty if it is online
    /// @param lastScrubAgeMs -1 if no complete scrub is known
    public record Directory(String path, String failure, int damagedLogs, long lastScrubAgeMs) {}

    /// The file system of a directory.
    public record Space(String path, long capacityBytes, long usableBytes) {}

    /// Collects the contributions of a node's parts. Not thread-safe.
    public static final class Builder {
        private final List<Directory> directories = new ArrayList<>();
        private final List<NodeProblem> problems = new ArrayList<>();
        private @Nullable Space metadataDisk;
        private boolean hasClusterProblems;

        void markClusterChecked() {
            hasClusterProblems = true;
        }

        public void setMetadataDisk(Space disk) {
            metadataDisk = disk;
        }

        public void add(Directory directory) {
            directories.add(directory);
        }

        public void add(NodeProblem problem) {
            problems.add(problem);
        }

        /// @param commit see [NodeContext#commit]
        public NodeReport build(String commit) {
            List<NodeProblem> listed = problems.stream().sorted(ORDER).limit(PROBLEMS_MAX).toList();
            return new NodeReport(
                    PeerChannels.SOFTWARE_VERSION,
                    commit,
                    List.copyOf(directories),
                    listed,
                    problems.size() - listed.size(),
                    metadataDisk,
                    hasClusterProblems);
        }
    }
}
