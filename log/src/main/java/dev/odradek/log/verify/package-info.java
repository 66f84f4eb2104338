/// Finds the damage in a segment's files, without changing them. [SegmentInspection] serves the
/// scrub, repairs and `odradek-verify.sh`, and needs no open log.
///
/// Every check must pass for any directory that Kafka or Odradek has written, because a damaged
/// range is not served. In particular, a gap in the offsets proves nothing: any log may once have
/// been compacted.
@NullMarked
package dev.odradek.log.verify;

import org.jspecify.annotations.NullMarked;
