package dev.odradek.broker.mirror.cli;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.compare.ClusterComparison;
import dev.odradek.broker.mirror.compare.ComparisonFinding;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.broker.mirror.compare.ComparisonOptions;
import dev.odradek.broker.mirror.compare.ComparisonProgress;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.wire.json.JsonText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Runs a [ClusterComparison], and prints its findings and progress.
final class CompareCommand {
    private static final long REPORT_INTERVAL_MS = 10_000;

    /// Several times as long as a copier needs to follow a change of a topic.
    private static final long SETTLE_MS = 10_000;

    /// Gives the keys of a compacted partition a little over a quarter of the heap.
    private static final int HEAP_BYTES_PER_KEY = 128;

    private static final int KEYS_MAX = 1 << 29;

    private static final String UNMATCHED =
            "matches nothing in either cluster. Correct --topics, or grant the permission DESCRIBE";
    private static final String NOTHING_COMPARED =
            "matches nothing on the source, so nothing was compared. Correct --source or the selection, or grant the permission DESCRIBE";

    /// The progress at one moment, with the findings since the previous report.
    private record Report(ComparisonProgress progress, List<ComparisonFinding> findings) {}

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final MirrorOptions options;
    private final Clock clock;
    private final Output output;
    private final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);

    /// Owned by the event loop.
    private final List<ComparisonFinding> unreported = new ArrayList<>();

    CompareCommand(
            BlockingCluster source,
            BlockingCluster target,
            MirrorOptions options,
            Clock clock,
            Output output) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.clock = clock;
        this.output = output;
    }

    /// Returns false if there is a difference, or if anything could not be compared.
    boolean run() {
        Set<String> topics = selectTopics();
        Selection groups = options.isQuick() ? null : options.groups();
        var comparison =
                new ClusterComparison(
                        source.remote(), target.remote(), clock, settings(), unreported::add);
        long startMs = clock.monotonicMs();
        CompletableFuture<ComparisonProgress> result =
                CompletableFuture.completedFuture(comparison)
                        .thenComposeAsync(
                                each -> each.run(topics, groups), target.remote().loop()::execute);
        while (true) {
            awaitReportTime(result);
            boolean isDone = result.isDone();
            Report report = target.call(_ -> CompletableFuture.completedFuture(report(comparison)));
            print(report.findings);
            if (isDone) {
                ComparisonProgress total = result.join();
                if (total.topics() == 0 && counts.keySet().stream().noneMatch(Verdict::isFailure)) {
                    print(List.of(unverified(options.topics().toString(), NOTHING_COMPARED)));
                }
                return printSummary(total);
            }
            printProgress(report.progress, clock.monotonicMs() - startMs, output);
        }
    }

    private Set<String> selectTopics() {
        Selection selection = options.topics();
        var all = new TreeSet<>(MirroredTopics.select(source.connect(), Selection.ALL));
        all.addAll(MirroredTopics.select(target.connect(), Selection.ALL));
        print(selection.unmatched(all).stream().map(item -> unverified(item, UNMATCHED)).toList());
        all.removeIf(selection.negate());
        return all;
    }

    private static ComparisonFinding unverified(String selection, String detail) {
        return Subject.topic(selection).finding(Verdict.UNVERIFIED, Kind.SELECTION, detail);
    }

    private ComparisonOptions settings() {
        return new ComparisonOptions(
                options.isQuick(),
                options.bytesPerSecond(),
                options.timeoutMs(),
                Math.min(SETTLE_MS, options.timeoutMs()),
                Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_KEY, 1, KEYS_MAX),
                options.replicationFactor());
    }

    private void awaitReportTime(CompletableFuture<?> result) {
        var due = new CompletableFuture<Boolean>();
        target.remote().loop().schedule(REPORT_INTERVAL_MS, () -> due.complete(true));
        var _ = result.whenComplete((_, _) -> due.complete(true));
        due.join();
    }

    private Report report(ClusterComparison comparison) {
        var report = new Report(comparison.progress(), List.copyOf(unreported));
        unreported.clear();
        return report;
    }

    private void print(List<ComparisonFinding> findings) {
        findings.forEach(each -> counts.merge(each.verdict(), 1, Integer::sum));
        if (output.isJson()) {
            findings.forEach(each ->
                    output.print(
                            each.verdict().toString(), each.message(), json -> write(each, json)));
            return;
        }
        var lines = new Problems();
        for (ComparisonFinding each : findings) {
            Subject subject = each.subject();
            lines.add(each.verdict() + ": " + subject.noun() + " ", subject, " " + each.detail());
        }
        lines.print("finding", output);
    }

    private static void write(ComparisonFinding finding, JsonText json) {
        Subject subject = finding.subject();
        json.field("kind", finding.kind())
                .field(subject.isGroup() ? "group" : "topic", subject.name());
        if (subject.partition() >= 0) {
            json.field("partition", subject.partition());
        }
        if (finding.count() > 0) {
            json.field("count", finding.count());
        }
        if (!finding.offsets().isEmpty()) {
            json.structs(
                    "offsets",
                    finding.offsets(),
                    range ->
                            json.open()
                                    .field("first", range.first())
                                    .field("last", range.last())
                                    .close());
        }
    }

    static void printProgress(ComparisonProgress progress, long elapsedMs, Output output) {
        long percent =
                (long) (100.0 * progress.finishedOffsets() / Math.max(1, progress.offsets()));
        long rate = Math.round(1e3 * progress.readBytes() / Math.max(1, elapsedMs));
        output.print(
                "progress",
                "Compared %s of %s partitions and %s%% of the offsets, read: %s at %.1f MB/s"
                        .formatted(
                                progress.finishedPartitions(),
                                progress.partitions(),
                                percent,
                                Output.size(progress.readBytes()),
                                rate / 1e6),
                json ->
                        json.field("partitions", progress.partitions())
                                .field("finishedPartitions", progress.finishedPartitions())
                                .field("offsets", progress.offsets())
                                .field("finishedOffsets", progress.finishedOffsets())
                                .field("readBytes", progress.readBytes())
                                .field("bytesPerSecond", rate));
    }

    private boolean printSummary(ComparisonProgress total) {
        int differences = counts.getOrDefault(Verdict.DIFFERENCE, 0);
        int unverified = counts.getOrDefault(Verdict.UNVERIFIED, 0);
        boolean isLagging = counts.containsKey(Verdict.LAG);
        boolean isEqual = differences + unverified == 0;
        String verdict =
                isEqual
                        ? "No differences" + (isLagging ? ", apart from the lag" : "")
                        : "Differences: %s, not compared: %s".formatted(differences, unverified);
        String scope =
                options.isQuick()
                        ? "Groups were left out, and records were only sampled"
                        : "Groups: " + total.groups();
        output.print(
                "summary",
                "%s. Topics: %s, partitions: %s, equal records: %s, read: %s. %s"
                        .formatted(
                                verdict,
                                total.topics(),
                                total.partitions(),
                                total.equalRecords(),
                                Output.size(total.readBytes()),
                                scope),
                json ->
                        json.field("differences", differences)
                                .field("unverified", unverified)
                                .field("lagging", isLagging)
                                .field("quick", options.isQuick())
                                .field("topics", total.topics())
                                .field("partitions", total.partitions())
                                .field("groups", total.groups())
                                .field("equalRecords", total.equalRecords())
                                .field("readBytes", total.readBytes()));
        return isEqual;
    }
}
