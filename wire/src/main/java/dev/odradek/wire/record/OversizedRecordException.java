package dev.odradek.wire.record;

/// A record in a compressed batch is larger than `max.decompressed.message.bytes`.
public final class OversizedRecordException extends RuntimeException {
    OversizedRecordException(int sizeBytes, int recordBytesMax) {
        super(
                "a record decompresses to "
                        + sizeBytes
                        + " bytes, more than max.decompressed.message.bytes="
                        + recordBytesMax);
    }
}
