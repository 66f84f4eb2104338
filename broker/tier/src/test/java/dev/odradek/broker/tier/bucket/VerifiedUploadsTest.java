package dev.odradek.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.tier.bucket.ObjectStore.Content;
import dev.odradek.broker.tier.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Stores that report success, but keep other bytes.
class VerifiedUploadsTest {
    enum Alteration {
        FLIPPED_BIT,
        SHORTENED,
        EXTENDED,
        LOST
    }

    private static RecordingObjects altering(String suffix, Alteration alteration) {
        return new RecordingObjects() {
            @Override
            public void put(String key, Content content) throws IOException {
                super.put(key, content);
                if (key.endsWith(suffix)) {
                    byte[] bytes = content(suffix);
                    switch (alteration) {
                        case FLIPPED_BIT -> bytes[bytes.length / 2] ^= 1;
                        case SHORTENED -> replace(suffix, Arrays.copyOf(bytes, bytes.length - 1));
                        case EXTENDED -> replace(suffix, Arrays.copyOf(bytes, bytes.length + 1));
                        case LOST -> objects.remove(key);
                    }
                }
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    void copyEndsAtTheFirstAlteredObject(Encoding encoding, @TempDir Path directory)
            throws Exception {
        List<String> settings = encoding.settings(directory);
        try (var local = LocalSegment.create(directory, 0, 2 * BulkInputStream.BLOCK_BYTES)) {
            for (String suffix :
                    List.of(SegmentKeys.LOG, SegmentKeys.INDEXES, SegmentKeys.MANIFEST)) {
                for (Alteration alteration : Alteration.values()) {
                    RecordingObjects objects = altering(suffix, alteration);

                    assertThatThrownBy(
                                    () -> objects.store(settings).copy(local.segment(), local),
                                    "%s %s",
                                    alteration,
                                    suffix)
                            .isInstanceOf(StoreException.class)
                            .hasMessageContaining(suffix);
                    assertThat(objects.calls).endsWith("get " + suffix);
                }
            }
        }
    }

    @Test
    void downloadsNothingIfVerificationIsDisabled(@TempDir Path directory) throws Exception {
        var objects = new RecordingObjects();
        try (var local = LocalSegment.create(directory, 0, 100)) {
            objects.store(List.of("upload.verification.enabled=false"))
                    .copy(local.segment(), local);
        }

        assertThat(objects.calls).allMatch(call -> call.startsWith("put"));
    }
}
