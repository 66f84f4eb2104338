/// Record batches as stored on the wire and on disk: the layout, a view over bytes, a scanner, a
/// record cursor, a builder, control records, and the validation of produced batches. The current
/// format (magic 2) is read and written. The two older formats (magic 0 and 1) are only read, for
/// old data directories. This package owns no files.
///
/// Views, cursors, scanners, builders and validators are not thread-safe; everything else is
/// immutable.
@NullMarked
package dev.odradek.wire.record;

import org.jspecify.annotations.NullMarked;
