package dev.odradek.broker.share;

/// The limits of a share fetch on the records that it acquires.
///
/// @param recordsMax the maximum number of records; unless `isRecordLimit` is set, it may be
///   exceeded to complete a record batch
/// @param batchSize the preferred number of records in each acquired batch
/// @param isRecordLimit whether `recordsMax` is a strict limit (KIP-1206)
record AcquireLimits(int recordsMax, int batchSize, boolean isRecordLimit) {}
