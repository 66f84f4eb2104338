/// Cluster metadata: the immutable [ClusterImage], the [ImageDelta] that applies metadata records
/// to it, the [ImageLoader] that follows the metadata log, the features and metadata versions of
/// Apache Kafka 4.3.1, and the conversion of an image into snapshot records. The package uses no
/// files, clocks or threads.
///
/// Images and their contents are immutable and may be read by any thread. Deltas and loaders are
/// not thread-safe: each is used only on the task queue that created it.
@NullMarked
package dev.odradek.metadata;

import org.jspecify.annotations.NullMarked;
