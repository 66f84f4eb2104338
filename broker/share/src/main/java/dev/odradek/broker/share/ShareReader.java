package dev.odradek.broker.share;

/// A fetch that reads the records of share-partitions for a member.
interface ShareReader {
    /// Called, on any thread, when this reader is granted the exclusive turn to read `from`. The
    /// turn lasts until the reader calls [SharePartition#leave] or [SharePartition#await].
    void onTurn(SharePartition from);
}
