package dev.odradek.benchmarks.result;

/// A description of the benchmark machine.
///
/// @param fileSystem the type and device of the file system that holds the data
/// @param punctualClients whether the load generator's threads have real-time priority
public record HostFacts(
        int cores,
        String processor,
        long memoryBytes,
        String kernel,
        String fileSystem,
        String java,
        boolean punctualClients) {}
