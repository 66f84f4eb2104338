package dev.odradek.broker.mirror.compare;

import static dev.odradek.broker.mirror.topics.TopicReplication.MIN_ISR;

import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.broker.mirror.topics.TopicReplication;
import dev.odradek.metadata.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compares the effective configs of a topic: those that are set on it in either cluster, and those
/// that decide which records it accepts and keeps.
record ConfigComparison(Subject topic, TopicConfigs source, TopicConfigs target) {

    private static final String TOMBSTONE_RETENTION = "delete.retention.ms";
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";
    private static final List<String> TIMESTAMP_BOUNDS =
            List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms");

    /// The configs that must be equal even if both are defaults.
    private static final List<String> ESSENTIAL =
            List.of(
                    "cleanup.policy",
                    "retention.ms",
                    "retention.bytes",
                    TOMBSTONE_RETENTION,
                    "min.compaction.lag.ms",
                    "max.compaction.lag.ms",
                    "message.timestamp.type",
                    TopicMirror.SIZE_LIMIT);

    /// The configs that belong to each cluster.
    private static final Pattern LOCAL =
            Pattern.compile(
                    "(odradek|remote|local|internal)\\..*|.*\\.throttled\\.replicas"
                            + "|min\\.insync\\.replicas|unclean\\.leader\\.election\\.enable");

    /// @param isLagging whether the topic is a mirror that has yet to catch up
    List<ComparisonFinding> compareValues(boolean isLagging) {
        Map<String, String> wanted = effective(source);
        Map<String, String> actual = effective(target);
        // Kafka 3.6 replaced one limit with two (KIP-937).
        if (!wanted.keySet().containsAll(TIMESTAMP_BOUNDS)
                && wanted.remove(TIMESTAMP_DIFFERENCE) instanceof String limit) {
            TIMESTAMP_BOUNDS.forEach(name -> wanted.putIfAbsent(name, limit));
        }
        var names = new TreeSet<>(ESSENTIAL);
        names.addAll(TIMESTAMP_BOUNDS);
        names.addAll(source.overrides());
        names.addAll(target.overrides());
        names.removeIf(LOCAL.asMatchPredicate());
        var findings = new ArrayList<ComparisonFinding>();
        for (String name : names) {
            if (wanted.get(name) instanceof String value
                    && compare(name, value, actual.get(name)) instanceof ComparisonFinding found) {
                findings.add(isLagging && isDeferred(name, found) ? found.as(Verdict.LAG) : found);
            }
        }
        return findings;
    }

    /// Whether a mirror keeps a lower `delete.retention.ms` until it has caught up, as a reminder
    /// that tombstones may have expired sooner.
    private boolean isDeferred(String name, ComparisonFinding finding) {
        return name.equals(TOMBSTONE_RETENTION)
                && finding.verdict() == Verdict.DIFFERENCE
                && number(target, name) < number(source, name);
    }

    /// Returns the values with the size limit that a mirror will have after its stop.
    private static Map<String, String> effective(TopicConfigs configs) {
        var values = new TreeMap<>(configs.values());
        if (configs.mirror() instanceof TopicMirror mirror) {
            values.put(TopicMirror.SIZE_LIMIT, Integer.toString(mirror.maxMessageBytes()));
        }
        return values;
    }

    private @Nullable ComparisonFinding compare(
            String name, String wanted, @Nullable String actual) {
        if (wanted.equals(actual)) {
            return null;
        }
        Setting<?> setting = Settings.find(Scope.TOPIC, name);
        if (setting == null || actual == null) {
            return source.overrides().contains(name)
                    ? note("has %s=%s on the source, which the target ignores", name, wanted)
                    : null;
        }
        StoredValue parsed = StoredValue.of(setting, wanted);
        if (parsed.problem() != null) {
            return note("has %s=%s on the source, which is not valid on the target", name, wanted);
        }
        if (areEqual(parsed.value(), StoredValue.of(setting, actual).value())) {
            return null;
        }
        String detail =
                "has %s=%s on the target, but %s on the source".formatted(name, actual, wanted);
        return topic.finding(Verdict.DIFFERENCE, Kind.CONFIG, detail)
                .retriable(TargetState.of(target.mirror()) == TargetState.FOLLOWING);
    }

    private ComparisonFinding note(String format, String name, String value) {
        return topic.finding(Verdict.NOTE, Kind.CONFIG, format.formatted(name, value));
    }

    private static boolean areEqual(@Nullable Object first, @Nullable Object second) {
        if (first instanceof List<?> one && second instanceof List<?> other) {
            return Set.copyOf(one).equals(Set.copyOf(other));
        }
        return first != null && first.equals(second);
    }

    /// Reports a copy that is less durable than its source. That is only a note if the target
    /// cannot do better, or if the operator has chosen it.
    ///
    /// @param factorMax the target's brokers, or the chosen replication factor if that is lower
    List<ComparisonFinding> compareReplication(int sourceFactor, int targetFactor, int factorMax) {
        var findings = new ArrayList<ComparisonFinding>();
        if (targetFactor < sourceFactor) {
            findings.add(
                    weaker(
                            "replication factor %s on the target, but %s on the source"
                                    .formatted(targetFactor, sourceFactor),
                            targetFactor >= factorMax,
                            "Add replicas with kafka-reassign-partitions.sh, or accept the factor with 'compare --replication-factor'"));
        }
        var wanted = TopicReplication.of(sourceFactor, source);
        int actual = TopicReplication.of(targetFactor, target).minIsr();
        if (actual < wanted.minIsr()) {
            findings.add(
                    weaker(
                            "%s=%s on the target, but %s on the source"
                                    .formatted(MIN_ISR, actual, wanted.minIsr()),
                            actual >= wanted.withFactor(targetFactor).minIsr()
                                    || target.overrides().contains(MIN_ISR),
                            "Set it on the topic with kafka-configs.sh, even if you accept that value"));
        }
        return findings;
    }

    private ComparisonFinding weaker(String values, boolean isAccepted, String advice) {
        return isAccepted
                ? topic.finding(Verdict.NOTE, Kind.REPLICATION, "has " + values)
                : topic.finding(
                        Verdict.DIFFERENCE, Kind.REPLICATION, "has " + values + ". " + advice);
    }

    boolean isCompacted() {
        return isCompacted(source) || isCompacted(target);
    }

    private static boolean isCompacted(TopicConfigs configs) {
        return configs.values().getOrDefault("cleanup.policy", "").contains("compact");
    }

    long batchBytesMax() {
        return number(source, TopicMirror.SIZE_LIMIT);
    }

    /// Returns 0 if the config is absent or not a number.
    private static long number(TopicConfigs configs, String name) {
        try {
            return Long.parseLong(configs.values().getOrDefault(name, "0"));
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
