package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/// The batches of a replica, wherever its segments begin. The checksum is not CRC-32C, which the
/// batches contain themselves.
public record ReplicaContent(long sizeBytes, long checksum) {
    /// Asserts that all nodes have the same bytes in each partition of a topic.
    public static void assertSame(Cluster cluster, String topic, int partitions)
            throws IOException {
        for (int index = 0; index < partitions; index++) {
            String partition = topic + "-" + index;
            var contents = new HashSet<ReplicaContent>();
            for (Member member : cluster.members()) {
                contents.add(of(member.node().dataDirectory().resolve(partition)));
            }
            assertThat(contents)
                    .as("the replicas of %s", partition)
                    .hasSize(1)
                    .allMatch(each -> each.sizeBytes() > 0);
        }
    }

    /// Returns the `.log` files of a partition directory, in offset order.
    public static List<Path> segments(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
        }
    }

    private static ReplicaContent of(Path directory) throws IOException {
        var checksum = new CRC32();
        long sizeBytes = 0;
        try (var out = new CheckedOutputStream(OutputStream.nullOutputStream(), checksum)) {
            for (Path segment : segments(directory)) {
                sizeBytes += Files.copy(segment, out);
            }
        }
        return new ReplicaContent(sizeBytes, checksum.getValue());
    }
}
