package dev.odradek;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// The Maven modules under `broker/`, from the bottom up. A module may use the modules that it
/// lists and their dependencies. The module `broker` itself may use all of them.
enum BrokerModule {
    CONFIG(List.of("config")),
    RPC(List.of("dispatch", "pipeline", "peer")),
    SECURITY(List.of("security"), CONFIG, RPC),
    NET(List.of("net"), SECURITY),
    CLUSTER(List.of("metadata", "forward", "liveness", "node", "client", "balancer"), CONFIG, RPC),
    REPLICATION(List.of("partition", "fetch", "replica", "load"), CLUSTER),
    COORDINATOR(List.of("coordinator"), REPLICATION),
    SHARE(List.of("share"), REPLICATION),
    TIER(List.of("tier"), REPLICATION),
    S3(List.of("s3"), TIER),
    MONITORING(List.of("metrics", "logging", "telemetry"), COORDINATOR),
    REQUEST(List.of("request"), SECURITY, COORDINATOR, SHARE),
    CONSOLE(List.of("console"), NET, MONITORING),
    SCHEMA(List.of("schema"), CONSOLE),
    PLUGIN(List.of("plugin"), SECURITY, MONITORING, TIER);

    private static final List<String> BELOW_ALL =
            List.of("base", "wire", "log", "raft", "metadata", "balance", "controller");

    private final List<String> packages;
    private final List<BrokerModule> uses;

    BrokerModule(List<String> packages, BrokerModule... uses) {
        this.packages = packages.stream().map(name -> "broker." + name).toList();
        this.uses = List.of(uses);
    }

    String folder() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the packages of this module, relative to `dev.odradek`.
    List<String> packages() {
        return packages;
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
