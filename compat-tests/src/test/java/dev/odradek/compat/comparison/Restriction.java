package dev.odradek.compat.comparison;

import dev.odradek.compat.comparison.Setting.Range;
import dev.odradek.compat.comparison.Setting.Scope;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Narrows the values that are drawn for some settings, or excludes them. A setting that no
/// restriction names is drawn from all that the table allows.
///
/// @param allowed returns the allowed range of a setting, or null to exclude it
/// @param specialValues values outside that range that are allowed too, such as -1 for no limit
record Restriction(
        Pattern names,
        Function<Setting, @Nullable Range> allowed,
        List<Long> specialValues,
        String reason) {
    private static final long MIB = 1 << 20;
    private static final long MINUTE_MS = 60_000;

    static final List<Restriction> ALL =
            List.of(
                    exclude(
                            "(node|broker)\\.id|process\\.roles|security\\.inter\\.broker\\.protocol"
                                    + "|controller\\.quorum\\.auto\\.join\\.enable|unstable\\..*",
                            "defines the cluster"),
                    exclude(
                            "(sasl|ssl|delegation)\\..*|remote\\.(fetch|list|log\\.(?!copy|delete)).*"
                                    + "|odradek\\.(http|registry|remote|balancer)\\..*",
                            "belongs to a feature that is off"),
                    exclude(
                            "odradek\\.(legacy\\.requests|produce\\.records\\.checked)",
                            "selects a documented difference"),
                    exclude(
                            "controller\\.quorum\\..*\\.ms|broker\\.(session|heartbeat)\\..*"
                                    + "|controlled\\.shutdown\\.enable",
                            "decides how long a start or a stop takes"),
                    exclude(
                            "(offsets|transaction|share)\\..*\\.(replication\\.factor|min\\.isr)",
                            "the coordinators must work while the follower is down"),
                    exclude(
                            "log\\.(retention\\.check\\.interval|initial\\.task\\.delay)\\.ms",
                            "every seed waits for retention"),
                    exclude(
                            "log\\.cleaner\\.enable",
                            "compaction would race with the requests; CleanerOracleTest compares it"),
                    exclude("delete\\.topic\\.enable", "every seed deletes its topics"),
                    exclude(".*\\.jitter\\.(ms|hours)", "each broker draws its own jitter"),
                    exclude(
                            "internal\\.metadata\\..*",
                            "bypasses a minimum that protects the node"),
                    atLeastDefault(
                            "(?!.*\\.(min|max)\\.(session\\.)?timeout\\.ms).*(timeout|expiration|idle"
                                    + "|time|time\\.max|lock\\.duration)\\.ms"
                                    + "|offsets\\.retention\\.minutes|metadata\\.log\\.segment\\.ms",
                            "results would depend on the speed of the machine"),
                    between(
                            "(segment|log\\.roll)\\.ms",
                            10 * MINUTE_MS,
                            Long.MAX_VALUE,
                            "segments must roll by the timestamps of records, not by the clock"),
                    between(
                            "log\\.message\\.timestamp\\.before\\.max\\.ms",
                            10 * MINUTE_MS,
                            Long.MAX_VALUE,
                            "Kafka applies it to the records of its coordinators"),
                    new Restriction(
                            Pattern.compile("max\\.decompressed\\.message\\.bytes"),
                            setting ->
                                    new Range(
                                            setting.scope() == Scope.NODE ? MIB : 0,
                                            Long.MAX_VALUE),
                            "Kafka applies the value of a broker to the records of its coordinators"),
                    between(
                            "connections\\.max\\.idle\\.ms",
                            0,
                            Integer.MAX_VALUE,
                            "Kafka overflows when it converts it to nanoseconds, and closes every connection"),
                    between(
                            "leader\\.imbalance\\.check\\.interval\\.seconds"
                                    + "|(unclean\\.leader\\.election|metadata\\.max\\.idle)\\.interval\\.ms",
                            1,
                            Integer.MAX_VALUE,
                            "Kafka's controller repeats a periodic task without a pause if its interval overflows in nanoseconds"),
                    new Restriction(
                            Pattern.compile(
                                    "odradek\\.(coordinator|producer)\\.state\\.max\\.bytes"),
                            _ -> new Range(16 * MIB, Long.MAX_VALUE),
                            List.of(-1L, 0L),
                            "the groups and producers of ten seeds must fit, or Odradek rejects or delays new ones"),
                    between(
                            "internal\\.segment\\.bytes",
                            100,
                            Long.MAX_VALUE,
                            "a transaction marker must fit"),
                    between(
                            "(?!.*(heartbeat|assignment|offset)\\.interval).*interval\\.ms",
                            100,
                            Long.MAX_VALUE,
                            "periodic tasks would keep a processor busy"),
                    between(
                            "replica\\.fetch\\.min\\.bytes",
                            1,
                            Long.MAX_VALUE,
                            "an idle follower would keep a processor busy"),
                    between(
                            "replica\\.fetch\\.(wait\\.max|backoff)\\.ms",
                            50,
                            500,
                            "a follower would keep a processor busy, or the seed waiting"),
                    between(
                            "group\\.initial\\.rebalance\\.delay\\.ms",
                            0,
                            100,
                            "the seed waits for a rebalance"),
                    between(
                            "(group\\.)?share\\.assignment\\.interval\\.ms",
                            0,
                            1000,
                            "the seed waits for an assignment"),
                    between(
                            ".*threads.*|num\\.replica\\.fetchers|.*num\\.partitions"
                                    + "|default\\.replication\\.factor",
                            1,
                            8,
                            "each one takes memory, and Kafka divides by some of them"),
                    between(
                            ".*\\.(buffer\\.size|index\\.bytes|index\\.size\\.max\\.bytes)"
                                    + "|.*segment\\.bytes",
                            0,
                            32 * MIB,
                            "is allocated at once, in memory or on disk"),
                    between(".*\\.window\\.num", 0, 100, "Kafka allocates all windows at once"),
                    between(
                            "segment\\.index\\.bytes|log\\.index\\.size\\.max\\.bytes",
                            24,
                            Long.MAX_VALUE,
                            "Kafka cannot use an index without room for an entry"),
                    between(
                            "(offsets|transaction|share)\\..*\\.segment\\.bytes",
                            MIB,
                            Long.MAX_VALUE,
                            "Kafka cannot create a topic with smaller segments"),
                    between(".*\\.compression\\.codec", 0, 4, "there are no other codecs"),
                    between(
                            "message\\.max\\.bytes|controller\\.quorum\\.fetch\\.snapshot\\..*"
                                    + "|metadata\\.log\\.max\\.record\\.bytes\\..*",
                            4096,
                            Long.MAX_VALUE,
                            "the coordinators and the quorum must make progress"),
                    between(
                            "socket\\.(send|receive)\\.buffer\\.bytes",
                            65_536,
                            Long.MAX_VALUE,
                            "TCP stalls with a buffer below the loopback interface's packet size"),
                    between(
                            "socket\\.request\\.max\\.bytes",
                            4 * MIB,
                            Long.MAX_VALUE,
                            "the requests of the test must fit"),
                    between(
                            "max\\.connection.*|socket\\.listen\\.backlog\\.size",
                            50,
                            Long.MAX_VALUE,
                            "the test and the nodes must connect"));

    Restriction(Pattern names, Function<Setting, @Nullable Range> allowed, String reason) {
        this(names, allowed, List.of(), reason);
    }

    /// Whether any value may be drawn for the setting.
    static boolean allows(Setting setting) {
        return ALL.stream()
                .filter(each -> each.appliesTo(setting))
                .allMatch(each -> each.allowed.apply(setting) != null);
    }

    /// Returns the part of an integer's range that all restrictions allow.
    static Range narrow(Setting setting, Range range) {
        BinaryOperator<Range> intersection =
                (one, other) ->
                        new Range(
                                Math.max(one.min(), other.min()), Math.min(one.max(), other.max()));
        Range narrowed = range;
        for (Restriction each : ALL) {
            if (each.appliesTo(setting) && each.allowed.apply(setting) instanceof Range allowed) {
                narrowed = intersection.apply(narrowed, allowed);
            }
        }
        return narrowed;
    }

    static List<Long> specialValuesOf(Setting setting) {
        return ALL.stream()
                .filter(each -> each.appliesTo(setting))
                .flatMap(each -> each.specialValues.stream())
                .toList();
    }

    boolean appliesTo(Setting setting) {
        return names.matcher(setting.name()).matches();
    }

    private static Restriction exclude(String names, String reason) {
        return new Restriction(Pattern.compile(names), _ -> null, reason);
    }

    private static Restriction between(String names, long min, long max, String reason) {
        return new Restriction(Pattern.compile(names), _ -> new Range(min, max), reason);
    }

    private static Restriction atLeastDefault(String names, String reason) {
        return new Restriction(
                Pattern.compile(names),
                setting -> new Range(setting.defaultNumber(), Long.MAX_VALUE),
                reason);
    }
}
