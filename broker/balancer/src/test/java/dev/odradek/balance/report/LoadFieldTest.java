package dev.odradek.balance.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBufUtil;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LoadFieldTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private static LoadReport report(ReplicaReport... replicas) {
        var directories =
                new TreeMap<>(Map.of(new Uuid(3, 4), new DirectoryLoad("/d", 256, 16, 0)));
        return new LoadReport(7, 9, 8, true, directories, List.of(replicas));
    }

    private static ReplicaReport replica(int index, long sizeBytes) {
        return new ReplicaReport(
                new PartitionId(TOPIC, index),
                ReplicaRole.FOLLOWER,
                new ReplicaLoad(sizeBytes, 2, 3));
    }

    /// Nodes of different releases exchange these bytes.
    @Test
    void hasDocumentedLayout() {
        byte[] request = LoadField.request(List.of(report(replica(5, 300))));

        assertThat(ByteBufUtil.hexDump(request))
                .isEqualTo(
                        "02"
                                + "00000007"
                                + "0000000000000009"
                                + "0000000000000008"
                                + "01"
                                + ("02" + "00000000000000030000000000000004" + "032f64")
                                + ("0000000000000100" + "0000000000000010" + "00000000")
                                + ("02"
                                        + "00000000000000010000000000000002"
                                        + "02"
                                        + "0502ac020203"));
        assertThat(ByteBufUtil.hexDump(LoadField.response(new TreeMap<>(Map.of(7, 9L)))))
                .isEqualTo("02" + "00000007" + "0000000000000009");
    }

    @Test
    void ignoresAppendedData() {
        List<LoadReport> reports =
                List.of(report(replica(0, Long.MAX_VALUE), replica(1, 0)), report());
        byte[] request = LoadField.request(reports);
        byte[] response = LoadField.response(new TreeMap<>(Map.of(7, 9L)));

        assertThat(LoadField.readRequest(Arrays.copyOf(request, request.length + 5)))
                .isEqualTo(reports);
        assertThat(LoadField.readResponse(Arrays.copyOf(response, response.length + 5)))
                .isEqualTo(Map.of(7, 9L));
    }

    @Test
    void rejectsInvalidRequests() {
        byte[] valid = LoadField.request(List.of(report(replica(0, 1))));
        byte[] unknownRole = valid.clone();
        unknownRole[valid.length - 4] = 5;

        assertRejected(unknownRole, "unknown role");
        assertRejected(Arrays.copyOf(valid, LoadField.BYTES_MAX + 1), "exceed the limit");
        assertRejected(LoadField.request(List.of(report(replica(0, -1)))), "negative");
        assertRejected(
                LoadField.request(List.of(report(replica(1, 1), replica(1, 1)))), "out of order");
        for (int length = 0; length < valid.length; length++) {
            assertRejected(Arrays.copyOf(valid, length), "");
        }
    }

    private static void assertRejected(byte[] field, String problem) {
        assertThatThrownBy(() -> LoadField.readRequest(field))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(problem);
    }
}
