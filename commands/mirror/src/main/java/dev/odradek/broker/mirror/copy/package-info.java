/// Copies records to the same offsets, and verifies that the copy continues the source's history.
///
/// The `CopyState` of a `PartitionCopy` decides which `CopyCall` the partition needs.
/// `RecordCopier` groups the calls by broker, within the limits for memory and rate, and an
/// `Exchange` turns each group into a request.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.copy;

import org.jspecify.annotations.NullMarked;
