package dev.odradek.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.result.Goal;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MarkdownReportTest {
    private final Locale before = Locale.getDefault();

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(before);
    }

    @Test
    void rowHasMediansRangesAndRatiosToBothRivals() {
        String text =
                Report.text(
                        new Example()
                                .samples(Example.CPU, "kafka", 4.7412, 4.6, 5.02)
                                .samples(Example.CPU, "kafka-tuned", 4, 3.9, 4.1)
                                .samples(Example.CPU, "odradek", 1, 1.1, 0.95)
                                .samples(Example.THROUGHPUT, "kafka", 12_345, 12_345, 12_345)
                                .samples(Example.THROUGHPUT, "odradek", 11_000, 11_000, 11_000)
                                .results());

        assertThat(row(text, "broker CPU"))
                .isEqualTo(
                        "| broker CPU (CPU s/GB) | 4.74 (4.6..5.02) | 4 (3.9..4.1) | 1 (0.95..1.1)"
                                + " | 0.211 | 0.25 |");
        assertThat(row(text, "throughput"))
                .isEqualTo("| throughput (MB/s) | 12300 | - | 11000 | 1.12 | - |");
        assertThat(text)
                .contains("ratios to kafka that are not below 1: bulk-1k/throughput\n")
                .contains("ratios to kafka-tuned that are not below 1: none\n");
    }

    @Test
    void columnsOfATableAreAligned() {
        String text = Report.text(new Example().samples(Example.CPU, "kafka", 5, 6, 7).results());

        assertThat(
                        text.lines()
                                .filter(line -> line.startsWith("|"))
                                .limit(4)
                                .map(String::length)
                                .distinct())
                .hasSize(1);
    }

    @Test
    void rejectedMeasurementShowsDashAndReason() {
        String text =
                Report.text(
                        new Example()
                                .samples(Example.CPU, "kafka", 5, 5, 5)
                                .samples(Example.CPU, "odradek", 1, 1, 1)
                                .rejected(
                                        "bulk-1k", "odradek", "the client\nwas \u001b[2J saturated")
                                .results());

        assertThat(row(text, "broker CPU"))
                .isEqualTo("| broker CPU (CPU s/GB) | 5 | - | - | - | - |");
        assertThat(text).contains("\n- bulk-1k, odradek, round 2: the client was [2J saturated\n");
    }

    @Test
    void reportsGoalBoundsOutcomesAndCount() {
        String text =
                Report.text(
                        new Example()
                                .samples(Example.CALLS, "kafka", 20)
                                .samples(Example.CALLS, "odradek", 5.5)
                                .samples(Example.THROUGHPUT, "kafka", 100)
                                .samples(Example.THROUGHPUT, "odradek", 150)
                                .goal(new Goal("Calls", "single/calls", 0.3, 5))
                                .goal(new Goal("Throughput", "bulk-1k/throughput", 1.3))
                                .goal(new Goal("Cold start", "cold/wall", 0.15))
                                .results());

        assertThat(row(text, "Calls"))
                .isEqualTo("| Calls | missed | 0.3, absolute 5 | 0.275 | 5.5 | 20 |");
        assertThat(row(text, "Throughput"))
                .isEqualTo("| Throughput | met | 1.3 | 1.5 | 150 | 100 |");
        assertThat(row(text, "Cold start"))
                .isEqualTo("| Cold start | not measured | 0.15 | - | - | - |");
        assertThat(text).contains("1 of 3 goals met");
    }

    @Test
    void notesFigureWithFewerRoundsThanRun() {
        String text = Report.text(new Example().samples(Example.CPU, "kafka", 5, 6).results());

        assertThat(row(text, "broker CPU")).contains("| 5.5 (5..6) over 2 rounds |");
    }

    @Test
    void listsJvmFlagsAndDurabilitySettingsOfEachPeer() {
        assertThat(Report.text(new Example().results()))
                .contains("\n- odradek: `-Xmx64m -server`\n")
                .contains("\n- odradek: {min.insync.replicas=1, validation=strict}\n");
    }

    @Test
    void outputIsIndependentOfDefaultLocale() {
        var example = new Example().samples(Example.CPU, "kafka", 4.5, 5.5);
        String text = Report.text(example.results());

        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));

        assertThat(Report.text(example.results())).isEqualTo(text);
    }

    /// Returns the row with the given prefix, with runs of spaces collapsed.
    private static String row(String text, String beginning) {
        return text.lines()
                .filter(line -> line.startsWith("| " + beginning))
                .reduce((first, second) -> first + "\n" + second)
                .orElse("")
                .replaceAll(" +", " ");
    }
}
