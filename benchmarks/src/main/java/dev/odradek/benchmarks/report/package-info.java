/// Writes the results of a run as a Markdown report and as JSON. Both are derived from
/// [Comparison], so they always agree on ratios and goals.
///
/// Files: `report.md` and `results.json` in the directory passed to [Report#write].
///
/// Threads: no shared state; any thread, provided that the findings are not being modified.
@NullMarked
package dev.odradek.benchmarks.report;

import org.jspecify.annotations.NullMarked;
