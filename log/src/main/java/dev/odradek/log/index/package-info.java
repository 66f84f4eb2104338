/// The three indexes of a segment: offsets (`.index`), timestamps (`.timeindex`) and aborted
/// transactions (`.txnindex`). Entries are read on demand through the handle cache, which saves
/// heap but costs two or three reads per lookup. Only the newest entries of an active segment, at
/// most 1.5 KiB, are on the heap.
///
/// Writers must hold the log's write lock. Lookups take no lock and may run on any thread.
@NullMarked
package dev.odradek.log.index;

import org.jspecify.annotations.NullMarked;
