package dev.odradek.benchmarks.report;

import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.result.HostFacts;
import dev.odradek.benchmarks.result.PeerFacts;
import dev.odradek.benchmarks.result.RejectedMeasurement;
import dev.odradek.benchmarks.result.Results;
import dev.odradek.benchmarks.result.Spread;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The human-readable report of a run. Its Markdown tables are aligned, so that it is also readable
/// in a terminal. Numbers have three significant digits.
final class MarkdownReport {
    private static final MathContext THREE_DIGITS = new MathContext(3);
    private static final Pattern NON_PRINTABLE = Pattern.compile("[\\s\\p{Cntrl}]+");
    private static final long GIB = 1L << 30;
    private static final String NONE = "-";

    private final Comparison comparison;
    private final Results results;
    private final StringBuilder text = new StringBuilder();

    MarkdownReport(Comparison comparison) {
        this.comparison = comparison;
        this.results = comparison.results();
    }

    String text() {
        text.setLength(0);
        run();
        figures();
        goals();
        rejections();
        peers();
        return text.toString();
    }

    private void run() {
        HostFacts host = results.host();
        line("# Odradek %s compared with Apache Kafka".formatted(results.revision()));
        item("command: `%s`".formatted(results.command()));
        item(
                "%s, rounds: %s, minutes: %s"
                        .formatted(
                                results.started().truncatedTo(ChronoUnit.SECONDS),
                                results.rounds(),
                                results.took().toMinutes()));
        item(
                "%s cores (%s), %s GiB, %s, %s, %s"
                        .formatted(
                                host.cores(),
                                host.processor(),
                                host.memoryBytes() / GIB,
                                host.kernel(),
                                host.fileSystem(),
                                host.java()));
        if (!host.punctualClients()) {
            item(
                    "latencies include the clients' own scheduling delays; run as root to avoid"
                            + " them");
        }
        results.peers().forEach(peer -> item(peer.key() + ": " + peer.title()));
    }

    private void figures() {
        section("Figures");
        item("median of the rounds (lowest..highest)");
        item("ratio: Odradek / Kafka, or Kafka / Odradek where higher is better");
        for (PeerFacts rival : comparison.rivals()) {
            List<String> behind =
                    comparison.shares(rival.key()).stream()
                            .filter(share -> !share.isBelowOne())
                            .map(share -> share.figure().key())
                            .toList();
            item(
                    "ratios to %s that are not below 1: %s"
                            .formatted(
                                    rival.key(),
                                    behind.isEmpty() ? "none" : String.join(", ", behind)));
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("", PeerFacts::key, rival -> "vs " + rival.key()));
        comparison
                .figuresByWorkload()
                .forEach((work, figures) -> {
                    rows.add(row("**" + work + "**", _ -> "", _ -> ""));
                    for (Figure figure : figures) {
                        rows.add(
                                row(
                                        title(figure),
                                        peer ->
                                                cell(
                                                        comparison.spread(figure, peer.key()),
                                                        this::spread),
                                        rival ->
                                                cell(
                                                        comparison.share(figure, rival.key()),
                                                        share -> digits(share.value()))));
                    }
                });
        table(rows, 1);
    }

    /// Builds a row of the figures table.
    private List<String> row(
            String first, Function<PeerFacts, String> ofPeer, Function<PeerFacts, String> ofRival) {
        List<String> row = new ArrayList<>(List.of(first));
        results.peers().stream().map(ofPeer).forEach(row::add);
        comparison.rivals().stream().map(ofRival).forEach(row::add);
        return row;
    }

    private static <T> String cell(Optional<T> value, Function<T, String> words) {
        return value.map(words).orElse(NONE);
    }

    private static String title(Figure figure) {
        String unit = figure.unit().symbol();
        return figure.title() + (unit.isEmpty() ? "" : " (" + unit + ")");
    }

    private String spread(Spread spread) {
        String range =
                spread.lowest() < spread.highest()
                        ? " (" + digits(spread.lowest()) + ".." + digits(spread.highest()) + ")"
                        : "";
        String rounds =
                spread.rounds() < results.rounds() ? " over " + spread.rounds() + " rounds" : "";
        return digits(spread.median()) + range + rounds;
    }

    private void goals() {
        List<Verdict> verdicts = comparison.verdicts();
        if (verdicts.isEmpty()) {
            return;
        }
        section("Goals");
        item("bound and reached: Odradek / Kafka, whether higher or lower is better");
        item(
                "%s of %s goals met"
                        .formatted(
                                verdicts.stream().filter(Verdict::met).count(), verdicts.size()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("goal", "outcome", "bound", "reached", "odradek", "kafka"));
        for (Verdict verdict : verdicts) {
            Goal goal = verdict.goal();
            String bound = bound(goal);
            rows.add(
                    switch (verdict) {
                        case Verdict.Judged judged ->
                                List.of(
                                        goal.title(),
                                        judged.outcome(),
                                        bound,
                                        digits(judged.reached()),
                                        digits(judged.odradek()),
                                        judged.kafka() instanceof Double kafka
                                                ? digits(kafka)
                                                : NONE);
                        case Verdict.NotMeasured not ->
                                List.of(goal.title(), not.outcome(), bound, NONE, NONE, NONE);
                    });
        }
        table(rows, 2);
    }

    private static String bound(Goal goal) {
        if (!goal.isRelative()) {
            return "absolute " + digits(goal.absolute());
        }
        return Double.isFinite(goal.absolute())
                ? digits(goal.ratio()) + ", absolute " + digits(goal.absolute())
                : digits(goal.ratio());
    }

    private void rejections() {
        section("Rejected measurements");
        List<RejectedMeasurement> rejections = results.findings().rejections();
        if (rejections.isEmpty()) {
            item("none: no errors, no lost records, no saturated client");
        }
        for (RejectedMeasurement rejection : rejections) {
            item(
                    "%s, %s, round %s: %s"
                            .formatted(
                                    rejection.work(),
                                    rejection.peer(),
                                    rejection.round(),
                                    rejection.reason()));
        }
    }

    private void peers() {
        section("JVM flags and durability");
        for (PeerFacts peer : results.peers()) {
            item(peer.key() + ": `" + String.join(" ", peer.jvm()) + "`");
            item(peer.key() + ": " + peer.durability());
        }
    }

    /// @param rows the rows, beginning with the header
    /// @param words the number of leading text columns; the others are numeric and right-aligned
    private void table(List<List<String>> rows, int words) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        line("");
        for (int at = 0; at < rows.size(); at++) {
            for (int column = 0; column < widths.length; column++) {
                String cell = rows.get(at).get(column);
                String padding = " ".repeat(widths[column] - cell.length());
                text.append("| ").append(column < words ? cell + padding : padding + cell);
                text.append(' ');
            }
            line("|");
            if (at == 0) {
                for (int column = 0; column < widths.length; column++) {
                    text.append('|').append("-".repeat(widths[column] + 1));
                    text.append(column < words ? '-' : ':');
                }
                line("|");
            }
        }
    }

    private void section(String title) {
        line("");
        line("## " + title);
    }

    /// Appends a list item. Control characters are removed, so that an error message cannot move
    /// the terminal's cursor.
    private void item(String words) {
        line("- " + NON_PRINTABLE.matcher(words).replaceAll(" ").strip());
    }

    private void line(String words) {
        text.append(words).append('\n');
    }

    private static String digits(double value) {
        return value == 0
                ? "0"
                : BigDecimal.valueOf(value)
                        .round(THREE_DIGITS)
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
