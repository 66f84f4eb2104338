package dev.odradek.broker.simulation.cluster;

import static dev.odradek.broker.config.table.CleanerSettings.LOG_CLEANER_MAX_COMPACTION_LAG_MS;
import static dev.odradek.broker.config.table.CleanerSettings.LOG_CLEANER_MIN_COMPACTION_LAG_MS;
import static dev.odradek.broker.config.table.NodeSettings.BROKER_HEARTBEAT_INTERVAL_MS;
import static dev.odradek.broker.config.table.NodeSettings.BROKER_SESSION_TIMEOUT_MS;
import static dev.odradek.broker.config.table.QuorumSettings.METADATA_LOG_SEGMENT_MS;
import static dev.odradek.broker.config.table.QuorumSettings.METADATA_MAX_IDLE_INTERVAL_MS;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Leaves some settings out of the [DrawnSettings], or narrows their values.
///
/// @param seeds selects the seeds to which the restriction applies
/// @param rule whether a config with the drawn value is allowed; null to leave the settings out
record SettingRestriction(
        Pattern names,
        Predicate<Scenario> seeds,
        @Nullable BiPredicate<Setting<?>, BrokerConfig> rule,
        String reason) {
    private static final long HOUR_MS = 3_600_000;

    static final List<SettingRestriction> ALL =
            List.of(
                    // Settings that a seed would draw in vain.
                    leaveOut(
                            "(socket|connections?|sasl|ssl|security|delegation|telemetry|kafka)\\..*"
                                    + "|max\\.connection.*|queued\\..*|num\\.network\\.threads"
                                    + "|odradek\\.(http|audit|slow\\.request|lag|metadata)\\..*",
                            "sockets, security and metrics are not simulated"),
                    leaveOut(
                            "group\\.(\\w+\\.)?(min|max)\\.(?!size|share).*",
                            "only limits the values of other settings"),
                    leaveOut(
                            "log\\.(roll\\..*hours|segment\\.bytes)|metadata\\.log\\.segment\\.bytes",
                            "no run reaches its lowest value"),
                    leaveOut("compression\\..*\\.level", "only the codec's library reads it"),
                    needs("group\\.(?!share|coordinator).*", Trait.GROUPS),
                    needs(
                            "offsets?\\..*|group\\.coordinator\\..*",
                            Trait.GROUPS,
                            Trait.SHARE_GROUPS,
                            Trait.TRANSACTIONS),
                    needs("(group\\.)?share\\..*", Trait.SHARE_GROUPS),
                    needs("transaction.*|add\\.partitions\\..*", Trait.TRANSACTIONS),
                    needs("log\\.cleaner\\..*", Trait.COMPACTION, Trait.REGISTRY),
                    needs("(.*\\.)?(remote|local|tiered)\\..*", Trait.TIERING),
                    needs("(controller\\.)?quota\\..*", Trait.QUOTAS),

                    // Settings that belong to the scenario or to a workload.
                    leaveOut(
                            "(node|broker)\\.id|.*\\.replication\\.factor|.*\\.min\\.isr"
                                    + "|min\\.insync\\.replicas|unstable\\..*",
                            "the layout sets it"),
                    leaveOut(
                            "odradek\\.(balancer|scrub|registry)\\..*|errors\\..*|num\\.partitions"
                                    + "|unclean\\.leader\\.election\\.enable"
                                    + "|remote\\.log\\.storage\\.system\\.enable",
                            "a workload sets it, and its checks depend on it"),
                    leaveOut(
                            "log\\.(local\\.)?retention\\.(?!check).*|log\\.remote\\.copy\\..*",
                            "TierPlan draws it for the topics whose checks expect deletions"),
                    leaveOut(
                            "odradek\\.(coordinator|producer)\\.state\\.max\\.bytes",
                            "a small limit rejects the workloads' groups, and permits duplicates"),
                    leaveOut("log\\.flush\\.interval\\.messages", "the trait sets it")
                            .onlyWith(Trait.FLUSHES),
                    leaveOut(
                                    "odradek\\.legacy\\.requests|compression\\.type",
                                    "old clients need their requests, and cannot read zstd")
                            .onlyWith(Trait.LEGACY_CLIENTS),
                    leaveOut(
                                    "log\\.message\\.timestamp\\.type",
                                    "the checks tell copies from client writes by their timestamps")
                            .onlyWith(Trait.MIRROR),
                    leaveOut(".*\\.(ms|bytes|threads)", "the deadlines of the checks depend on it")
                            .onlyWith(Trait.SLOWDOWN, Trait.IMPAIRMENT, Trait.BALANCER),
                    leaveOut("odradek\\.open\\.files\\.max", "a full HandleCache evicts at random"),

                    // Values that give up a guarantee.
                    leaveOut(
                            "transaction\\.partition\\.verification\\.enable",
                            "late writes would join the wrong transaction"),
                    atLeast(
                            "(producer|transactional)\\.id\\.expiration\\.ms",
                            3 * HOUR_MS,
                            "a clock jump would expire a producer that is still retrying"),
                    atLeast(
                            "offsets\\.retention\\.minutes",
                            180,
                            "a clock jump would expire committed offsets"),

                    // Values that prevent progress.
                    leaveOut(
                            "log\\.message\\.timestamp\\..*\\.ms",
                            "a broker would reject records after a clock jump"),
                    atLeast(
                            "message\\.max\\.bytes|max\\.decompressed\\.message\\.bytes",
                            1_000,
                            "the clients' batches must fit"),
                    atLeast("message\\.max\\.bytes", 10_000, "a group's assignment must fit")
                            .onlyWith(Trait.GROUPS, Trait.SHARE_GROUPS),
                    leaveOut(
                            "internal\\.metadata\\.log\\.segment\\.bytes",
                            "bypasses a minimum that every batch needs"),
                    leaveOut("server\\.max\\.startup\\.time\\.ms", "faults delay the startup"),
                    atLeast(
                            ".*\\.bytes\\.per\\.second",
                            2_000,
                            "the logs must be copied and read in time"),
                    atLeast(
                            "controller\\.quorum\\.fetch\\.snapshot\\.max\\.bytes",
                            200,
                            "a download must end before its snapshot is deleted"),
                    atLeast("offset\\.metadata\\.max\\.bytes", 0, "a commit must fit"),
                    atLeast("offset\\.metadata\\.max\\.bytes", 100, "a copied commit must fit")
                            .onlyWith(Trait.MIRROR),
                    atLeast("group\\.(\\w+\\.)?max\\.size", 16, "all members must fit"),
                    atLeast("transaction\\.max\\.timeout\\.ms", 10_000, "producers request this"),
                    between(".*\\.compression\\.codec", 0, 4, "there are no other codecs"),
                    atLeast(
                            ".*(timeout|lag\\.time\\.max)\\.ms",
                            500,
                            "a round trip with a flush must fit"),
                    restrict(
                            "odradek\\.slow\\.follower\\.ms",
                            ms -> ms <= 0 || ms >= 50,
                            "a follower whose flushes take longer would stay held out"),
                    atLeast(
                            "initial\\.broker\\.registration\\.timeout\\.ms",
                            30_000,
                            "the first election must fit, or the nodes exit before it"),
                    atLeast(
                            "controller\\.quorum\\.(fetch|request)\\.timeout\\.ms",
                            600,
                            "the leader holds an idle fetch for 500 ms"),
                    atMost(
                            "(controller\\.quorum|broker|group)\\.(?!.*(regex|task)).*\\.ms|.*backoff.*"
                                    + "|replica\\.fetch\\.wait\\.max\\.ms"
                                    + "|(transaction\\.abort|unclean|remote\\.log\\.manager).*\\.ms",
                            10_000,
                            "the recovery waits for it several times"),
                    atMost(
                            "(request\\.timeout|replica\\.(socket\\.timeout|lag\\.time\\.max))\\.ms",
                            30_000,
                            "the recovery waits for it after a lost response"),
                    atMost(
                                    "log\\.(initial\\.task\\.delay|retention\\.check\\.interval)\\.ms",
                                    10_000,
                                    "the checks wait for retention and the scrub")
                            .onlyWith(Trait.TIERING, Trait.SCRUB),
                    leaveOut(
                            "remote\\.log\\.manager\\.task\\.interval\\.ms",
                            "ten intervals must outlast a late upload, and end within the recovery"),
                    atMost(
                                    "replica\\.fetch\\.min\\.bytes",
                                    1,
                                    "each write or transaction would outlast its timeout")
                            .onlyWith(Trait.SHORT_CATALOG_TIMEOUT, Trait.TRANSACTIONS),
                    require(
                            "broker\\.(heartbeat|session)\\..*",
                            config ->
                                    2L * config.get(BROKER_HEARTBEAT_INTERVAL_MS)
                                            <= config.get(BROKER_SESSION_TIMEOUT_MS),
                            "a broker would be fenced between two heartbeats"),
                    require(
                            "group\\.\\w+\\.(heartbeat|session)\\..*",
                            SettingRestriction::haveTwoHeartbeatsPerSession,
                            "a member would expire between two heartbeats"),
                    require(
                            "metadata\\.(log\\.segment|max\\.idle\\.interval)\\.ms",
                            SettingRestriction::rollsSlowlyWhenIdle,
                            "idle records would roll segments faster than a follower flushes them"),
                    require(
                            "log\\.cleaner\\.(min|max)\\.compaction\\.lag\\.ms",
                            config ->
                                    config.get(LOG_CLEANER_MIN_COMPACTION_LAG_MS)
                                            <= config.get(LOG_CLEANER_MAX_COMPACTION_LAG_MS),
                            "as in Kafka, no topic could be created"),

                    // Values that make a seed expensive.
                    restrict(
                            "(?!log\\.flush\\.interval|.*assignment).*(interval|backoff|wait\\.max)\\.ms",
                            ms -> ms <= 0 || ms >= 20,
                            "a task would repeat too often"),
                    atMost(
                            ".*(threads|fetchers|pool\\.size|num\\.partitions|window\\.num).*",
                            8,
                            "each one takes time and memory"));

    static boolean leavesOut(Scenario scenario, Setting<?> setting) {
        return of(scenario, setting).anyMatch(each -> each.rule == null);
    }

    /// @param config has the drawn value of `setting`
    static boolean allows(Scenario scenario, Setting<?> setting, BrokerConfig config) {
        return of(scenario, setting)
                .allMatch(each -> each.rule != null && each.rule.test(setting, config));
    }

    private static Stream<SettingRestriction> of(Scenario scenario, Setting<?> setting) {
        return ALL.stream().filter(each -> each.seeds.test(scenario) && each.matches(setting));
    }

    boolean matches(Setting<?> setting) {
        return names.matcher(setting.name()).matches();
    }

    private SettingRestriction onlyWith(Trait... traits) {
        return new SettingRestriction(names, scenario -> scenario.hasAny(traits), rule, reason);
    }

    private static SettingRestriction leaveOut(String names, String reason) {
        return new SettingRestriction(Pattern.compile(names), _ -> true, null, reason);
    }

    private static SettingRestriction needs(String names, Trait... traits) {
        return new SettingRestriction(
                Pattern.compile(names),
                scenario -> !scenario.hasAny(traits),
                null,
                "the seed does not use the feature");
    }

    private static SettingRestriction atLeast(String names, long min, String reason) {
        return restrict(names, value -> value >= min, reason);
    }

    private static SettingRestriction atMost(String names, long max, String reason) {
        return restrict(names, value -> value <= max, reason);
    }

    private static SettingRestriction between(String names, long min, long max, String reason) {
        return restrict(names, value -> value >= min && value <= max, reason);
    }

    /// @param isAllowed tests the number that a node applies, which may be a substitute for 0
    private static SettingRestriction restrict(
            String names, LongPredicate isAllowed, String reason) {
        return new SettingRestriction(
                Pattern.compile(names),
                _ -> true,
                (setting, config) ->
                        config.get(setting) instanceof Number value
                                && isAllowed.test(value.longValue()),
                reason);
    }

    private static boolean haveTwoHeartbeatsPerSession(BrokerConfig config) {
        return Map.of(
                        GroupSettings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS,
                                GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS,
                        ShareGroupSettings.GROUP_SHARE_HEARTBEAT_INTERVAL_MS,
                                ShareGroupSettings.GROUP_SHARE_SESSION_TIMEOUT_MS,
                        StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS,
                                StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS)
                .entrySet()
                .stream()
                .allMatch(each -> 2L * config.get(each.getKey()) <= config.get(each.getValue()));
    }

    private static boolean rollsSlowlyWhenIdle(BrokerConfig config) {
        int idleMs = config.get(METADATA_MAX_IDLE_INTERVAL_MS);
        return idleMs == 0 || Math.max(idleMs, config.get(METADATA_LOG_SEGMENT_MS)) >= 100;
    }

    private static SettingRestriction require(
            String names, Predicate<BrokerConfig> isAllowed, String reason) {
        return new SettingRestriction(
                Pattern.compile(names), _ -> true, (_, config) -> isAllowed.test(config), reason);
    }
}
