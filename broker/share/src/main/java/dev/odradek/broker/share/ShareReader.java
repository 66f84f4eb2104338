package dev.odradek.broker.share;

/// A fetch that reads the records of share-partitions for a member.
interface ShareReader {
    /// Grants the turn, which lasts until [SharePartition#leave] or [SharePartition#await]. Called
    /// on any thread.
    void onTurn(SharePartition from);
}
