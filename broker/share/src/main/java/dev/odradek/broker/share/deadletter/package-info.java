/// Writes the records that a share group could not process to its dead-letter topic (KIP-1191).
///
/// ```
///   DeadLetterWriter           limits the requests in flight to each broker
///     DeadLetterJob            the records of one share-partition, batch by batch, with retries
///       DeadLetterRoute        the destination, according to the metadata and the settings
///       DeadLetterBatch        builds a batch; OriginalRecords reads the records to copy
///       DeadLetterTopics       creates the topic and produces to it
/// ```
///
/// Files: none.
///
/// Threads: jobs run on the writer's task queue. Logs are read and written on the workers of their
/// directories.
@NullMarked
package dev.odradek.broker.share.deadletter;

import org.jspecify.annotations.NullMarked;
