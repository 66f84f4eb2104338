package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings that Apache Kafka does not have, all under `odradek.`. Tools are not shown them.
public final class OwnSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Long> FLUSH_WINDOW_MS =
            TABLE.longOf("odradek.flush.window.ms", 1_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc(
                            "About how much a power cut loses; 0 leaves flushing to the system. If not set, the"
                                    + " window grows to 30 s while flushing is expensive.");

    public static final Setting<Boolean> FLUSH_WINDOW_SLOWS_APPENDS =
            TABLE.booleanOf("odradek.flush.window.slows.appends", false)
                    .internal()
                    .doc(
                            "Keeps the flush window fixed, and makes acknowledgements wait for the flush while"
                                    + " records are unflushed for twice the window.");

    public static final Setting<Boolean> RECOVERY_TRUSTS_PAGE_CACHE =
            TABLE.booleanOf("odradek.recovery.trusts.page.cache", true)
                    .internal()
                    .doc(
                            "After a crash of the process alone, on the same boot and mount, only"
                                    + " the tails of logs are checked.");

    public static final Setting<Integer> OPEN_FILES_MAX =
            TABLE.intOf("odradek.open.files.max", 0)
                    .atLeast(0)
                    .internal()
                    .doc(
                            "The most log files that stay open while unused; 0 takes about half of"
                                    + " the descriptors of ulimit -n, or less in a small heap.");

    public static final Setting<Boolean> PRODUCE_RECORDS_CHECKED =
            TABLE.booleanOf("odradek.produce.records.checked", true)
                    .clusterWide()
                    .internal()
                    .doc(
                            "Whether producers' records are looked at, as Kafka does; false trusts a"
                                    + " batch's header and CRC, and decompresses nothing.");

    public static final Setting<Long> SLOW_REQUEST_MS =
            TABLE.longOf("odradek.slow.request.ms", 1_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc(
                            "Requests that take longer are logged with where their time went, a few"
                                    + " in a minute; 0 logs none.");

    public static final Setting<Integer> HTTP_PORT =
            TABLE.intOf("odradek.http.port", -1)
                    .between(-1, 65535)
                    .internal()
                    .doc(
                            "Port for metrics in Prometheus' format, for health checks and the"
                                    + " console; 0 takes a free one, -1 opens none.");

    public static final Setting<String> HTTP_HOST =
            TABLE.stringOf("odradek.http.host", "127.0.0.1")
                    .internal()
                    .doc("Address of that port; empty for every interface.");

    public static final Setting<@Nullable String> HTTP_TLS_LISTENER =
            TABLE.stringOrNull("odradek.http.tls.listener")
                    .internal()
                    .doc(
                            "Name of the SSL or SASL_SSL listener whose settings the HTTP port uses for HTTPS.");

    public static final Setting<List<String>> HTTP_ALLOWED_HOSTS =
            TABLE.listOf("odradek.http.allowed.hosts")
                    .internal()
                    .doc("Additional host names under which the console may be opened.");

    public static final Setting<List<String>> HTTP_TRUSTED_PROXIES =
            TABLE.listOf("odradek.http.trusted.proxies")
                    .internal()
                    .doc(
                            "Addresses or CIDR blocks of proxies whose X-Forwarded-For and"
                                    + " X-Forwarded-Proto headers are trusted.");

    public static final Setting<String> HTTP_CONSOLE_ANONYMOUS =
            TABLE.stringOf("odradek.http.console.anonymous", "auto")
                    .oneOf("auto", "true", "false")
                    .internal()
                    .doc("Whether a browser on this machine may use the console without a login.");

    private OwnSettings() {}
}
