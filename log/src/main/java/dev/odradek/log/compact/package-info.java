/// The log cleaner. It keeps the latest record of each key, and removes tombstones, transaction
/// markers and aborted records once they are no longer needed. Offsets never change.
///
/// ```
///  log start        first dirty offset     first uncleanable offset      end
///      | clean: one record per key | dirty: keys may repeat | active, undecided or too recent |
///
///  1. map each key in the dirty part to its latest offset   [KeyScan] -> [OffsetMap]
///  2. copy the retained records into `.cleaned` segments    [GroupRewrite], [BatchFilter]
///  3. replace each group of segments with its cleaned copy  [CleanableLog#replace]
/// ```
///
/// A compaction run works on inactive segments only, without the log's lock. If those segments
/// change, the run detects this no later than the swap and discards its work. This package owns the
/// `.cleaned` files and supplies the content of `cleaner-offset-checkpoint`.
///
/// The cleaner has `log.cleaner.threads` threads named `log-cleaner`. Each compaction run is used
/// by one thread at a time.
@NullMarked
package dev.odradek.log.compact;

import org.jspecify.annotations.NullMarked;
