package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for the identity and roles of a node, and for its startup and shutdown.
public final class NodeSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> NODE_ID =
            TABLE.requiredInt("node.id")
                    .atLeast(0)
                    .high()
                    .doc(
                            "The ID of this node, which must be unique among all brokers and"
                                    + " controllers in the cluster.");

    public static final Setting<Integer> BROKER_ID =
            TABLE.intOf("broker.id", -1)
                    .high()
                    .doc("The deprecated name of node.id. If both are set, they must be equal.");

    public static final Setting<List<String>> PROCESS_ROLES =
            TABLE.requiredList("process.roles")
                    .distinctNonEmpty("broker", "controller")
                    .high()
                    .doc(
                            "The roles of this node: broker, controller, or both in one"
                                    + " process.");

    public static final Setting<@Nullable String> BROKER_RACK =
            TABLE.stringOrNull("broker.rack")
                    .doc(
                            "The rack or availability zone of this broker. Replicas are spread"
                                    + " across racks, and consumers can fetch from a replica in"
                                    + " their own rack.");

    public static final Setting<Integer> BROKER_HEARTBEAT_INTERVAL_MS =
            TABLE.intOf("broker.heartbeat.interval.ms", 2000)
                    .whenNotPositive(100)
                    .in(Unit.MILLISECONDS)
                    .doc("How often a broker sends a heartbeat to the active controller.");

    public static final Setting<Integer> BROKER_SESSION_TIMEOUT_MS =
            TABLE.intOf("broker.session.timeout.ms", 9000)
                    .whenNotPositive(9_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a broker may go without a heartbeat before the controller"
                                    + " fences it.");

    public static final Setting<Integer> INITIAL_BROKER_REGISTRATION_TIMEOUT_MS =
            TABLE.intOf("initial.broker.registration.timeout.ms", 60_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a starting broker tries to register with the controller"
                                    + " before its startup fails.");

    public static final Setting<Boolean> CONTROLLED_SHUTDOWN_ENABLE =
            TABLE.booleanOf("controlled.shutdown.enable", true)
                    .doc(
                            "Whether the broker moves partition leadership to other replicas"
                                    + " before it shuts down, so that the partitions stay"
                                    + " available.");

    public static final Setting<Integer> BACKGROUND_THREADS =
            TABLE.intOf("background.threads", 10)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .noEffect("background thread pools are sized by the node")
                    .doc(
                            "The number of threads for background tasks, such as deleting files"
                                    + " and expiring state.");

    public static final Setting<Integer> NUM_IO_THREADS =
            TABLE.intOf("num.io.threads", 8)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The number of event loops added to run request handlers, up to one"
                                    + " per processor in total. It also sizes the worker pools"
                                    + " for blocking and CPU-intensive request work.");

    public static final Setting<Integer> REQUEST_TIMEOUT_MS =
            TABLE.intOf("request.timeout.ms", 30_000)
                    .whenNotPositive(30_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long this node waits for a response from another node before"
                                    + " it retries or fails the request.");

    public static final Setting<List<String>> CONFIG_PROVIDERS =
            TABLE.listOf("config.providers")
                    .distinct()
                    .clusterWide()
                    .low()
                    .doc(
                            "The names of the config providers that resolve"
                                    + " ${provider:path:key} variables in static and dynamic"
                                    + " broker settings. Each needs its class in"
                                    + " config.providers.NAME.class.");

    public static final Setting<Long> SERVER_MAX_STARTUP_TIME_MS =
            TABLE.longOf("server.max.startup.time.ms", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc("The maximum time that startup may take before it fails.");

    public static final Setting<Boolean> UNSTABLE_API_VERSIONS_ENABLE =
            TABLE.booleanOf("unstable.api.versions.enable", false)
                    .high()
                    .internal()
                    .noEffect(NoEffectReasons.KAFKA_TESTS_ONLY)
                    .doc(
                            "Whether API versions that are not yet stable are served. For"
                                    + " development only.");

    public static final Setting<Boolean> UNSTABLE_FEATURE_VERSIONS_ENABLE =
            TABLE.booleanOf("unstable.feature.versions.enable", false)
                    .high()
                    .internal()
                    .doc(
                            "Whether feature levels that are not yet stable are allowed. For"
                                    + " development only.");

    public static final Setting<@Nullable List<String>> EARLY_START_LISTENERS =
            TABLE.listOrNull("early.start.listeners")
                    .distinct()
                    .high()
                    .doc(
                            "The listeners that accept requests before the authorizer is ready."
                                    + " If not set, only the controller listeners do.");

    public static final Setting<Boolean> DELETE_TOPIC_ENABLE =
            TABLE.booleanOf("delete.topic.enable", true)
                    .high()
                    .doc("Whether clients may delete topics.");

    public static final Setting<@Nullable String> CREATE_TOPIC_POLICY_CLASS_NAME =
            TABLE.classOrNull("create.topic.policy.class.name")
                    .low()
                    .forControllers()
                    .doc(
                            "The CreateTopicPolicy class that validates topic creation requests"
                                    + " and can reject them.");

    public static final Setting<@Nullable String> ALTER_CONFIG_POLICY_CLASS_NAME =
            TABLE.classOrNull("alter.config.policy.class.name")
                    .low()
                    .forControllers()
                    .doc(
                            "The AlterConfigPolicy class that validates configuration changes"
                                    + " and can reject them.");

    public static final Setting<Long> CONTROLLER_PERFORMANCE_SAMPLE_PERIOD_MS =
            TABLE.longOf("controller.performance.sample.period.ms", 60_000)
                    .atLeast(100)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .noEffect(NoEffectReasons.NO_EVENT_SAMPLING)
                    .doc(
                            "How often the controller summarizes the processing times of its"
                                    + " events.");

    public static final Setting<Long> CONTROLLER_PERFORMANCE_ALWAYS_LOG_THRESHOLD_MS =
            TABLE.longOf("controller.performance.always.log.threshold.ms", 2000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .noEffect(NoEffectReasons.NO_EVENT_SAMPLING)
                    .doc(
                            "The processing time above which a controller event is logged"
                                    + " immediately.");

    private NodeSettings() {}
}
