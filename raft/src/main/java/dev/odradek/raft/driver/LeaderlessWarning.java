package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.VoteResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Logs one warning each time the quorum has had no leader for a while. The warning lists the
/// voters that are needed for a majority, the nodes that do not respond, and those of another
/// cluster.
@OwnedBy("the quorum's queue")
final class LeaderlessWarning {
    /// The time without a leader after which the warning is logged. It is longer than a normal
    /// election, but short enough for an operator who is waiting for a node to start.
    static final long DELAY_MS = 4_000;

    private final TaskQueue queue;
    private final Supplier<VoterSet> voters;
    private final boolean isController;
    private final Consumer<String> warn;
    // Display names of nodes, keyed by address because a bootstrap server may turn out to be a
    // voter.
    private final Map<String, String> unresponsive = new TreeMap<>();
    private final Map<String, String> inOtherCluster = new TreeMap<>();
    private boolean isLeaderless;
    private long generation;

    /// @param voters supplies the current voter set
    /// @param warn receives the warning
    LeaderlessWarning(
            TaskQueue queue,
            Supplier<VoterSet> voters,
            boolean isController,
            Consumer<String> warn) {
        this.queue = queue;
        this.voters = voters;
        this.isController = isController;
        this.warn = warn;
    }

    /// Starts the timer when this replica knows no leader.
    void begin() {
        if (!isLeaderless) {
            isLeaderless = true;
            long scheduledGeneration = ++generation;
            queue.schedule(
                    DELAY_MS,
                    () -> {
                        if (isLeaderless && scheduledGeneration == generation) {
                            warn.accept(line());
                        }
                    });
        }
    }

    void end() {
        isLeaderless = false;
    }

    /// Records the outcome of a request to another replica.
    ///
    /// @param to the node ID; negative for a bootstrap server
    void recordOutcome(int to, List<QuorumEndpoint> endpoints, QuorumPeers.Outcome outcome) {
        update(unresponsive, to, endpoints, outcome instanceof QuorumPeers.Outcome.Failed);
        update(inOtherCluster, to, endpoints, rejectsClusterId(outcome));
    }

    private static void update(
            Map<String, String> nodes, int id, List<QuorumEndpoint> endpoints, boolean isListed) {
        String address = address(endpoints);
        if (!isListed) {
            nodes.remove(address);
        } else if (id >= 0) {
            nodes.put(address, name(id, endpoints));
        } else {
            nodes.putIfAbsent(address, address);
        }
    }

    /// A replica without a leader sends only Fetch and Vote.
    private static boolean rejectsClusterId(QuorumPeers.Outcome outcome) {
        short rejected = ErrorCode.INCONSISTENT_CLUSTER_ID.code();
        return switch (outcome) {
            case QuorumPeers.Outcome.Responded(FetchResponse r) -> r.errorCode() == rejected;
            case QuorumPeers.Outcome.Responded(VoteResponse r) -> r.errorCode() == rejected;
            default -> false;
        };
    }

    private String line() {
        Collection<VoterNode> known = voters.get().voters();
        var line = new StringBuilder("No leader of the metadata quorum for ");
        line.append(DELAY_MS / 1_000).append(" s: waiting for ");
        if (known.isEmpty()) {
            line.append("a controller to respond");
        } else {
            line.append(known.size() / 2 + 1).append(" of the voters ");
            line.append(
                    known.stream()
                            .map(voter -> name(voter.key().id(), voter.endpoints()))
                            .collect(Collectors.joining(", ")));
        }
        if (!unresponsive.isEmpty()) {
            line.append("; no response from ").append(String.join(", ", unresponsive.values()));
        }
        if (!inOtherCluster.isEmpty()) {
            line.append("; the cluster.id in meta.properties differs from that of ");
            line.append(String.join(", ", inOtherCluster.values()));
        }
        if (known.isEmpty() && isController) {
            line.append(". This controller knows no voters: if the quorum is static, set");
            line.append(" controller.quorum.voters");
        }
        return line.toString();
    }

    private static String name(int id, List<QuorumEndpoint> endpoints) {
        return id + "@" + address(endpoints);
    }

    private static String address(List<QuorumEndpoint> endpoints) {
        return endpoints.isEmpty() ? "an unknown address" : endpoints.getFirst().address();
    }
}
