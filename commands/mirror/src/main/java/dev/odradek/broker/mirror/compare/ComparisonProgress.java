package dev.odradek.broker.mirror.compare;

/// The progress of a [ClusterComparison] at one moment.
///
/// @param offsets the number of offsets that both clusters have
/// @param equalRecords the records that were found to be equal
/// @param readBytes the size of the batches that were read from both clusters
public record ComparisonProgress(
        int topics,
        int groups,
        int partitions,
        int finishedPartitions,
        long offsets,
        long finishedOffsets,
        long equalRecords,
        long readBytes) {}
