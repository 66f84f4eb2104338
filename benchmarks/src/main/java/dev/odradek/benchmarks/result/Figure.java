package dev.odradek.benchmarks.result;

/// A quantity that is measured for every peer in every round.
///
/// @param work the name of the workload, such as `bulk-1k`
/// @param name the name of the quantity, such as `cpu`
/// @param title a short label for the report, without the unit
/// @param compared whether a ratio between peers is meaningful; components of other figures, and
///   figures that are equal by design, are only displayed
public record Figure(String work, String name, String title, FigureUnit unit, boolean compared) {
    /// Creates a figure that is compared between peers.
    public Figure(String work, String name, String title, FigureUnit unit) {
        this(work, name, title, unit, true);
    }

    /// Returns the figure's key in the JSON report, such as `bulk-1k/cpu`.
    public String key() {
        return work + "/" + name;
    }
}
