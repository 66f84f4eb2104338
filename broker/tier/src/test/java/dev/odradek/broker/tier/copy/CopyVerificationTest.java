package dev.odradek.broker.tier.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Local segments stay until an intact copy exists.
class CopyVerificationTest {
    private final CopyFixture broker = CopyFixture.leader();

    /// The positions are in the base offset, the length, the magic and the records.
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 16, 70})
    void doesNotUploadADamagedSegment(int position) throws IOException {
        broker.addSegments(2);
        Path path = SegmentFiles.path(broker.log().directory(), 10, SegmentFiles.Kind.LOG);
        try (DiskFile file = broker.disk.mount().open(path, Disk.Access.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {77}), position);
        }

        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(9);
        assertThat(broker.store.calls(StoreHealth.Operation.COPY)).hasSize(1);
    }

    @Test
    void deletesAnAlteredCopyAndReportsTheStore() {
        var metadata = new CustomMetadata(new byte[] {42});
        broker.store.returnFromCopy(metadata);
        broker.store.failVerification();

        broker.addSegments(1);
        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(-1);
        assertThat(broker.health.failure()).contains("other bytes");
        assertThat(broker.store.calls(StoreHealth.Operation.DELETE).getFirst().segment())
                .returns(metadata, RemoteSegment::customMetadata);
    }
}
