package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import org.jspecify.annotations.Nullable;

/// Settings for the windows in which quotas are measured, and for the quota callback.
public final class QuotaSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> QUOTA_WINDOW_NUM =
            TABLE.intOf("quota.window.num", 11)
                    .atLeast(1)
                    .low()
                    .doc(
                            "The number of windows over which a client's request processing"
                                    + " time is measured for quotas.");

    public static final Setting<Integer> QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .low()
                    .doc(
                            "The length of one client quota window. A client with a byte rate"
                                    + " quota may transfer one window's worth of data in a"
                                    + " burst.");

    public static final Setting<Integer> REPLICATION_QUOTA_WINDOW_NUM =
            TABLE.intOf("replication.quota.window.num", 11)
                    .atLeast(1)
                    .low()
                    .noEffect(NoEffectReasons.FIXED_THROTTLE)
                    .doc(
                            "The number of windows over which replication throttle rates are"
                                    + " measured.");

    public static final Setting<Integer> REPLICATION_QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("replication.quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .low()
                    .noEffect(NoEffectReasons.FIXED_THROTTLE)
                    .doc("The length of one window for replication throttle rates.");

    public static final Setting<Integer> ALTER_LOG_DIRS_REPLICATION_QUOTA_WINDOW_NUM =
            TABLE.intOf("alter.log.dirs.replication.quota.window.num", 11)
                    .atLeast(1)
                    .low()
                    .noEffect(NoEffectReasons.EVEN_MOVES)
                    .doc(
                            "The number of windows over which the rate of replica moves between"
                                    + " log directories is measured.");

    public static final Setting<Integer> ALTER_LOG_DIRS_REPLICATION_QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("alter.log.dirs.replication.quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .low()
                    .noEffect(NoEffectReasons.EVEN_MOVES)
                    .doc(
                            "The length of one window for the rate of replica moves between log"
                                    + " directories.");

    public static final Setting<Integer> CONTROLLER_QUOTA_WINDOW_NUM =
            TABLE.intOf("controller.quota.window.num", 11)
                    .atLeast(1)
                    .low()
                    .doc(
                            "The number of windows over which controller mutation quotas are"
                                    + " measured.");

    public static final Setting<Integer> CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS =
            TABLE.intOf("controller.quota.window.size.seconds", 1)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .low()
                    .doc("The length of one window for controller mutation quotas.");

    public static final Setting<@Nullable String> CLIENT_QUOTA_CALLBACK_CLASS =
            TABLE.classOrNull("client.quota.callback.class")
                    .low()
                    .doc(
                            "The ClientQuotaCallback class that determines the quotas of each"
                                    + " client.");

    private QuotaSettings() {}
}
