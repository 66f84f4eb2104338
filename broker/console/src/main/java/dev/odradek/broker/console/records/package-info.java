/// Reads, searches and produces records for the console, with the requests of an ordinary client.
///
/// A `PartitionScan` reads a range of offsets in either direction. `RecordBrowser` merges scans
/// into pages, and `RecordSearch` runs them with a filter in short steps. Neither keeps state
/// between requests: each response has the offsets at which to continue.
///
/// Client requests also work on Kafka brokers and tiered topics, but copy the records to the heap.
/// A search's cursor must fit in a request, which limits it to about 30,000 partitions.
@NullMarked
package dev.odradek.broker.console.records;

import org.jspecify.annotations.NullMarked;
