package dev.odradek.repository;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The Maven modules under `broker/` and `commands/`, from the bottom up. A module may use the
/// modules that it lists and their dependencies.
enum BrokerModule {
    CONFIG(List.of("broker.config")),
    RPC(List.of("broker.dispatch", "broker.pipeline", "broker.peer")),
    SECURITY(List.of("broker.security"), CONFIG, RPC),
    NET(List.of("broker.net", "broker.access"), SECURITY),
    CLUSTER(
            List.of(
                    "broker.metadata",
                    "broker.forward",
                    "broker.liveness",
                    "broker.node",
                    "broker.client",
                    "broker.audit",
                    "broker.format"),
            CONFIG,
            RPC),
    REPLICATION(List.of("broker.partition", "broker.fetch", "broker.replica"), CLUSTER),
    BALANCER(
            List.of(
                    "balance",
                    "controller.balance",
                    "broker.balancer",
                    "broker.load",
                    "broker.replica.slow"),
            REPLICATION),
    REPAIR(List.of("broker.repair"), REPLICATION),
    COORDINATOR(List.of("broker.coordinator"), REPLICATION),
    SHARE(List.of("broker.share"), REPLICATION),
    TIER(List.of("broker.tier"), REPLICATION),
    S3(List.of("broker.s3"), TIER),
    MONITORING(List.of("broker.metrics", "broker.logging", "broker.telemetry"), COORDINATOR),
    REQUEST(List.of("broker.request"), SECURITY, COORDINATOR, SHARE),
    CONSOLE(List.of("broker.console"), NET, MONITORING, BALANCER, REPAIR),
    REGISTRY(List.of("broker.registry"), NET, COORDINATOR),
    SCHEMA(List.of("broker.schema"), CLUSTER),
    PLUGIN(List.of("broker.plugin"), SECURITY, MONITORING, TIER),
    MIRROR(List.of("broker.mirror"), NET, PLUGIN);

    private static final List<String> BELOW_ALL =
            List.of("base", "wire", "log", "raft", "metadata", "controller");

    private final List<String> packages;
    private final List<BrokerModule> uses;

    BrokerModule(List<String> packages, BrokerModule... uses) {
        this.packages = packages;
        this.uses = List.of(uses);
    }

    /// Returns the module's directory, relative to the root of the repository.
    String folder() {
        return (this == MIRROR ? "commands/" : "broker/") + name().toLowerCase(Locale.ROOT);
    }

    /// Returns the packages of this module, relative to `dev.odradek`.
    List<String> packages() {
        return packages;
    }

    /// Returns the subpackages of [#packages()] that belong to other modules.
    List<String> foreignSubpackages() {
        return Stream.of(values())
                .flatMap(module -> module.packages.stream())
                .filter(other -> packages.stream().anyMatch(own -> other.startsWith(own + ".")))
                .toList();
    }

    /// Returns the direct dependencies of this module.
    List<BrokerModule> uses() {
        return uses;
    }

    /// Returns the packages that this module may use, including its own.
    List<String> visible() {
        Set<String> visible = new TreeSet<>(BELOW_ALL);
        visible.addAll(packages);
        if (this == COORDINATOR || this == SHARE) {
            visible.add("groups");
        }
        uses.forEach(module -> visible.addAll(module.visible()));
        return new ArrayList<>(visible);
    }
}
