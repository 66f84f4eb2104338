package dev.odradek.benchmarks.report;

import dev.odradek.benchmarks.result.Figure;

/// The ratio between Odradek's median and a rival's. A value below 1 always favors Odradek: it is
/// Odradek divided by the rival where lower is better, and the inverse where higher is better.
///
/// @param rival the key of the other peer
record PeerRatio(Figure figure, String rival, double value) {
    boolean isBelowOne() {
        return value < 1;
    }
}
