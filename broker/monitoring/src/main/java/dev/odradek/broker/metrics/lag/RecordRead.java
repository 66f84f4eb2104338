package dev.odradek.broker.metrics.lag;

import java.util.List;

/// A read of one partition.
///
/// @param offsets the ascending offsets whose first records are wanted. The read starts at the
///   first one, and serves the others if its bytes reach them
/// @param bytesMax a larger first batch is returned only for the first read of a request
record RecordRead(PartitionRoute route, List<Long> offsets, int bytesMax) {
    long offset() {
        return offsets.getFirst();
    }
}
