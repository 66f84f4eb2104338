package dev.odradek.broker.simulation.fault;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.sim.SimDisk;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The metadata logs of all nodes at one instant. Restoring them has the effect of the runbook for
/// a lost majority: the cluster forgets the later changes, and the brokers keep their logs.
public final class MetadataBackup {
    private final Map<ClusterNode, Map<Path, byte[]>> files = new LinkedHashMap<>();

    public MetadataBackup(List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            SimDisk disk = node.machine.disk();
            Map<Path, byte[]> contents = new TreeMap<>();
            for (String name : disk.peekNames(logOf(node))) {
                Path file = logOf(node).resolve(name);
                contents.put(file, requireNonNull(disk.peek(file)));
            }
            files.put(node, contents);
        }
    }

    private static Path logOf(ClusterNode node) {
        return node.metadataLogDir().resolve("__cluster_metadata-0");
    }

    /// Kills all nodes, and starts them with their former metadata.
    public void restore() {
        files.keySet().forEach(node -> node.machine.kill());
        files.forEach((node, contents) -> {
            node.beforeStart(disk -> {
                disk.deleteTree(logOf(node));
                disk.createDirectories(logOf(node));
                for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
                    disk.writeAtomically(file.getKey(), file.getValue());
                }
                return true;
            });
            node.start();
        });
    }
}
