package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.work.ConsoleSearch;
import dev.odradek.benchmarks.work.Pace;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Searches a small topic of a real node. Performance is not asserted.
@Tag("long")
class ConsoleSearchIT {
    /// The stage throws unless each search scans every record and finds the only match.
    @Test
    void everySearchFindsOldestRecord() throws Exception {
        var findings = new Findings();

        new ConsoleSearch("search", 2, Duration.ofSeconds(1))
                .run(Peer.odradek(), 1, Pace.full(), findings, _ -> {});

        assertThat(findings.figures().stream().map(Figure::key))
                .contains("search/none-p99", "search/text-time", "search/pattern-p99");
    }
}
