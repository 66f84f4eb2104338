package dev.odradek.broker.request.cluster;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives the status of a partition's replicas from the registrations of their brokers.
final class PartitionHealth {
    private PartitionHealth() {}

    /// Whether responses on a listener list the broker.
    static boolean isReachable(@Nullable BrokerRegistration broker, String listener) {
        return broker != null && !broker.fenced() && broker.endpoint(listener).isPresent();
    }

    /// Returns the replicas whose broker is not reachable, or whose log directory is offline.
    static List<Integer> offlineReplicas(
            ClusterImage image, PartitionRegistration partition, String listener) {
        List<Integer> offline = new ArrayList<>();
        for (int replica : partition.replicas()) {
            BrokerRegistration broker = image.broker(replica);
            var directory = partition.directory(replica);
            if (broker == null
                    || !isReachable(broker, listener)
                    || (directory != null && !broker.hasOnlineDirectory(directory))) {
                offline.add(replica);
            }
        }
        return offline;
    }
}
