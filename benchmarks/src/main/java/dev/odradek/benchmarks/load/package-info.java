/// The load generator. It uses raw sockets, pre-encoded frames and a fixed schedule, so its own
/// cost is low and the same against every broker. Even a two-core machine then measures the broker
/// and not the client.
///
/// An open loop sends each request when it is due, regardless of earlier requests, and measures
/// latency from the due time. A broker stall therefore counts against every request that was due
/// during it. Source: Gil Tene, "How NOT to measure latency", on coordinated omission.
///
/// Threads: [LoadLoop] owns the thread that reads all responses, and [OpenLoop] the thread that
/// sends on schedule. Each [LoadConnection] and [LoadClient] is guarded by its own monitor.
@NullMarked
package dev.odradek.benchmarks.load;

import org.jspecify.annotations.NullMarked;
