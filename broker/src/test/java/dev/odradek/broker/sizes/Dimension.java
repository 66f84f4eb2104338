package dev.odradek.broker.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The items of which a broker can have many. Later ones may refer to earlier ones.
enum Dimension {
    PARTITIONS("partition", 20_000),
    /// Besides the first of each partition.
    SEGMENTS("segment", 80_000),
    TOPICS("topic in the cluster", 50_000),
    ACLS("ACL", 30_000),
    OFFSETS("committed offset", 1_000_000),
    /// In consumer, share and Streams groups.
    MEMBERS("group member", 30_000),
    PRODUCERS("producer in a partition", 1_000_000),
    TRANSACTIONAL_IDS("transactional ID", 20_000),
    CLIENT_IDS("client ID with a quota", 50_000),
    CONNECTIONS("connection", 50_000),
    SUBJECTS("schema version", 5_000);

    private final String item;

    /// The number for which a broker is designed.
    final int design;

    Dimension(String item, int design) {
        this.item = item;
        this.design = design;
    }

    /// Returns the heap per item according to the sizing page.
    long documentedBytes() throws IOException {
        Matcher row =
                Pattern.compile("(?m)^\\| " + item + "(,[^|]*)? \\| ([0-9.]+) KB")
                        .matcher(Files.readString(Path.of("../docs/operating/sizing.md")));
        assertThat(row.find()).as("the sizing page lists a %s", item).isTrue();
        return Math.round(1_000 * Double.parseDouble(row.group(2)));
    }
}
