package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Why a partition has no leader, as far as the metadata shows.
///
/// @param brokers the replicas that the election depends on
/// @param areComplete whether they are known to have all committed records
public record LeaderlessReason(List<Integer> brokers, boolean areComplete, State state) {
    /// The states of a replica, the best first.
    public enum State {
        RUNNING,
        FENCED,
        /// The broker is unregistered, or the replica's log directory is offline or was replaced.
        LOST
    }

    /// @param partition has no leader
    public static LeaderlessReason of(ClusterImage image, PartitionRegistration partition) {
        List<Integer> complete = partition.isr().isEmpty() ? partition.elr() : partition.isr();
        List<Integer> awaited =
                Stream.of(complete, partition.lastKnownElr())
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse(partition.replicas());
        var byState = new TreeMap<State, List<Integer>>();
        for (int id : new TreeSet<>(awaited)) {
            byState.computeIfAbsent(stateOf(image, partition, id), _ -> new ArrayList<>()).add(id);
        }
        Map.Entry<State, List<Integer>> best = byState.firstEntry();
        return best == null
                ? new LeaderlessReason(List.of(), false, State.LOST)
                : new LeaderlessReason(best.getValue(), !complete.isEmpty(), best.getKey());
    }

    private static State stateOf(ClusterImage image, PartitionRegistration partition, int id) {
        BrokerRegistration broker = image.broker(id);
        Uuid directory = partition.directory(id);
        if (broker == null || directory == null || !broker.hasOnlineDirectory(directory)) {
            return State.LOST;
        }
        return broker.isActive() ? State.RUNNING : State.FENCED;
    }

    @Override
    public String toString() {
        String who =
                brokers.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" or ", "broker ", ""));
        String need =
                areComplete
                        ? "only " + who + " is known to have all records"
                        : "no replica is known to have all records, and the last leader was " + who;
        return need
                + switch (state) {
                    case RUNNING ->
                            ". It runs, but the controller waits to compare the logs of all replicas; see controller.log";
                    case FENCED -> ". It is down or fenced; start it";
                    case LOST ->
                            ". It has lost that log directory, or is unregistered; bring the disk back, or request an unclean election";
                };
    }
}
