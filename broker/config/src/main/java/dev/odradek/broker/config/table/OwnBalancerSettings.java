package dev.odradek.broker.config.table;

import static dev.odradek.metadata.BalancerSettings.DEFAULTS;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;

/// The settings of the balancer. Like [OwnSettings], they are hidden unless they are set. They can
/// be updated only for the whole cluster.
public final class OwnBalancerSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<String> MODE =
            TABLE.stringOf("odradek.balancer.mode", "off")
                    .oneOf("off", "advise", "heal", "balance")
                    .clusterWide()
                    .internal()
                    .doc(
                            "With advise, the controller plans reassignments but starts none. With"
                                    + " heal, it rebuilds and drains brokers, keeps disks and racks"
                                    + " within their rules, and takes leaderships from frozen and"
                                    + " slow brokers. With balance, it also evens out the load.");

    public static final Setting<List<String>> DRAIN =
            TABLE.listOf("odradek.balancer.drain")
                    .within(new Bounds.BrokerIds())
                    .clusterWide()
                    .internal()
                    .doc("The IDs of the brokers that the balancer empties, alive or dead.");

    public static final Setting<String> EXCLUDE =
            TABLE.stringOf("odradek.balancer.exclude", "")
                    .within(new Bounds.Regex())
                    .clusterWide()
                    .internal()
                    .doc(
                            "The topics that the balancer reassigns only to rebuild or drain a"
                                    + " broker. The pattern must match the whole name.");

    public static final Setting<Long> DEAD_MS =
            TABLE.longOf("odradek.balancer.dead.ms", DEFAULTS.deadMs())
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc("How long a broker is fenced before the balancer rebuilds its replicas.");

    public static final Setting<Integer> DISK_PERCENT =
            TABLE.intOf("odradek.balancer.disk.percent", DEFAULTS.diskPercent())
                    .between(1, 100)
                    .clusterWide()
                    .internal()
                    .doc("The usage below which the balancer keeps each log directory.");

    public static final Setting<Long> BYTES_PER_SECOND =
            TABLE.longOf("odradek.balancer.bytes.per.second", DEFAULTS.bytesPerSecond())
                    .atLeast(1)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The rate at which each broker copies replicas that are being added, on"
                                    + " top of the write rate of their partitions.");

    public static final Setting<Long> FROZEN_MS =
            TABLE.longOf("odradek.balancer.frozen.ms", DEFAULTS.frozenMs())
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The silence after which the balancer may fence a broker before"
                                    + " broker.session.timeout.ms; 0 disables early fencing.");

    private OwnBalancerSettings() {}

    /// Whether `name` is one of these settings.
    public static boolean contains(String name) {
        return TABLE.rows().stream().anyMatch(setting -> setting.name().equals(name));
    }
}
