package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;

/// Settings of a client metrics subscription.
public final class ClientMetricsSettings {
    static final SettingTable TABLE = new SettingTable(Scope.CLIENT_METRICS);

    public static final Setting<Integer> INTERVAL_MS =
            TABLE.intOf("interval.ms", 300_000)
                    .in(Unit.MILLISECONDS)
                    .doc("How often matching clients push their metrics.");

    public static final Setting<List<String>> MATCH =
            TABLE.listOf("match")
                    .distinct()
                    .doc(
                            "Selects the clients that the subscription applies to, as"
                                    + " attribute=pattern pairs. An empty list matches all"
                                    + " clients.");

    public static final Setting<List<String>> METRICS =
            TABLE.listOf("metrics")
                    .distinct()
                    .doc(
                            "The name prefixes of the metrics that clients should push, or *"
                                    + " for all metrics.");

    private ClientMetricsSettings() {}
}
