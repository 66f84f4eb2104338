package dev.odradek.wire.record;

import static dev.odradek.wire.record.BatchLayout.ANY_MAGIC_BYTES;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Iterates over consecutive batches without allocating:
///
/// ```
/// scanner.over(buffer, from, until);
/// while (scanner.next()) { use(scanner.batch()); }
/// if (scanner.end() == BatchScanner.End.MALFORMED) { ... scanner.position() ... }
/// ```
///
/// Only the length and magic of each batch are checked, not its CRC.
public final class BatchScanner {
    /// The reason why [#next()] returned false.
    public enum End {
        /// `next` has not returned false yet, so there may be more batches.
        NOT_YET,
        /// The last batch ended exactly at the end of the bytes.
        COMPLETE,
        /// The bytes end within a batch, as after a size-limited fetch or a crash.
        TRUNCATED,
        /// A batch has an unknown magic or an invalid length, so the bytes from [#position()] on
        /// are not batches.
        MALFORMED
    }

    private final RecordBatchView view = new RecordBatchView();
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private int next;
    private int until;
    private End end = End.COMPLETE;

    /// Resets the scanner to the bytes `[from, until)` of a buffer.
    ///
    /// @return this
    public BatchScanner over(ByteBuf buffer, int from, int until) {
        this.buffer = buffer;
        this.next = from;
        this.until = until;
        this.end = End.NOT_YET;
        return this;
    }

    /// Resets the scanner to the readable bytes of a buffer.
    public BatchScanner over(ByteBuf buffer) {
        return over(buffer, buffer.readerIndex(), buffer.writerIndex());
    }

    /// Advances to the next complete batch.
    ///
    /// @return whether there was one; if not, [#end()] gives the reason
    public boolean next() {
        if (end != End.NOT_YET) {
            return false;
        }
        int available = until - next;
        if (available < ANY_MAGIC_BYTES) {
            end = available == 0 ? End.COMPLETE : End.TRUNCATED;
            return false;
        }
        int sizeBytesMin = BatchLayout.sizeBytesMin(buffer.getByte(next + MAGIC_AT));
        int length = buffer.getInt(next + LENGTH_AT);
        if (sizeBytesMin < 0 || length < sizeBytesMin - PREFIX_BYTES) {
            end = End.MALFORMED;
            return false;
        }
        if (length > available - PREFIX_BYTES) {
            end = End.TRUNCATED;
            return false;
        }
        view.set(buffer, next);
        next += PREFIX_BYTES + length;
        return true;
    }

    /// The current batch. The same view object is reused for every batch.
    public RecordBatchView batch() {
        return view;
    }

    /// The absolute index after the last complete batch so far.
    public int position() {
        return next;
    }

    public End end() {
        return end;
    }
}
