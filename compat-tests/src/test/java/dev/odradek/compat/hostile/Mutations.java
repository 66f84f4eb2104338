package dev.odradek.compat.hostile;

import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

/// Random mutations of valid batches.
public final class Mutations {
    private static final int CHANGES_MAX = 4;
    private static final CompressionType[] CODECS = CompressionType.values();

    private Mutations() {}

    /// Returns a batch with a few bytes changed, and sometimes truncated. The checksum is
    /// recomputed so that validation goes beyond the CRC check.
    public static byte[] batch(Random random) {
        Compression compression = Compression.of(CODECS[random.nextInt(CODECS.length)]).build();
        Batch batch = Batch.of(compression, 1 + random.nextInt(20));
        byte[] bytes = batch.unsealed();
        if (random.nextInt(4) == 0) {
            int kept = random.nextInt(bytes.length - Batch.RECORDS_AT + 1);
            batch.payload(Arrays.copyOfRange(bytes, Batch.RECORDS_AT, Batch.RECORDS_AT + kept));
            bytes = batch.unsealed();
        }
        // Two out of three batches are changed only in the records, which are validated last.
        int first = random.nextInt(3) == 0 ? Batch.MAGIC_AT : Batch.RECORDS_AT;
        for (int n = random.nextInt(CHANGES_MAX + 1); n > 0 && first < bytes.length; n--) {
            batch.setByte(first + random.nextInt(bytes.length - first), random.nextInt(256));
        }
        return batch.sealed();
    }
}
