package dev.odradek.benchmarks.measure;

/// The CPU time of a process by category, in seconds.
///
/// @param work everything except JIT compilation: the broker's own threads and garbage collection
/// @param collector the part of `work` spent on garbage collection
/// @param compilers the JIT compilers C1 and C2, which are idle in a warmed-up broker
public record ProcessorTime(double work, double collector, double compilers) {
    public ProcessorTime minus(ProcessorTime earlier) {
        return new ProcessorTime(
                work - earlier.work, collector - earlier.collector, compilers - earlier.compilers);
    }

    public ProcessorTime plus(ProcessorTime other) {
        return new ProcessorTime(
                work + other.work, collector + other.collector, compilers + other.compilers);
    }

    public double total() {
        return work + compilers;
    }
}
