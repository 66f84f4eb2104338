package dev.odradek.broker.balancer;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The paths of the log directories that brokers have reported. The metadata has only their IDs.
final class DirectoryPaths {
    private final Map<Integer, Map<Uuid, DirectoryLoad>> byBroker = new HashMap<>();

    DirectoryPaths(BalancerStatus status) {
        for (BalancerStatus.Broker broker : status.brokers()) {
            BalancerStatus.Load load = broker.load();
            if (load != null) {
                byBroker.put(broker.id(), load.directories());
            }
        }
    }

    Optional<String> find(int brokerId, Uuid directory) {
        return Optional.ofNullable(byBroker.getOrDefault(brokerId, Map.of()).get(directory))
                .map(DirectoryLoad::path);
    }
}
