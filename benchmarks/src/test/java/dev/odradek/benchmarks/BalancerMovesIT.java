package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.work.BalancerMoves;
import dev.odradek.benchmarks.work.Pace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Grows, drains and rebuilds a real cluster under load. Performance is not asserted.
@Tag("long")
class BalancerMovesIT {
    /// The stage throws if one of its checks fails.
    @Test
    void everyStepCompletes() throws Exception {
        var findings = new Findings();

        new BalancerMoves("moves").run(Peer.odradek(), 1, Pace.quick(), findings, _ -> {});

        assertThat(findings.figures().stream().map(Figure::key))
                .contains("moves/grow-time", "moves/drain-time", "moves/rebuild-time");
    }
}
