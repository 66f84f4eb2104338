/// Reads, searches and produces records for the console, with the requests of an ordinary client.
///
/// A `PartitionScan` reads a range of offsets in either direction. `RecordBrowser` merges scans
/// into pages, and `RecordSearch` runs them with a filter in short steps. Neither keeps state
/// between requests: each response has the offsets at which to continue.
@NullMarked
package dev.odradek.broker.console.records;

import org.jspecify.annotations.NullMarked;
