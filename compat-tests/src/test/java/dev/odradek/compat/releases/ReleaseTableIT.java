package dev.odradek.compat.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Derives the table of what each Kafka release supports from the jars of the releases. Unit tests
/// and simulations read that table, so they need no download.
@Tag("long")
class ReleaseTableIT {
    private static final String TABLE =
            "sim/src/main/resources/dev/odradek/sim/release/kafka-releases.txt";
    private static final String HEADER =
            """
            # The stable levels, API versions and record versions of each Kafka release. A record version counts only if
            # the release reads it in the layout of the newest release. ReleaseTableIT generates this file from Kafka's jars.
            """;
    private static final String NONE = "-";
    private static final Set<String> QUORUM_RECORDS =
            Set.of(
                    "KRaftVersionRecord",
                    "LeaderChangeMessage",
                    "QuorumStateData",
                    "SnapshotFooterRecord",
                    "SnapshotHeaderRecord",
                    "VotersRecord");

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void tableMatchesTheJars() throws Exception {
        Map<String, MessageSchema> reference;
        try (var jars = new ReleaseJars(KafkaRelease.REFERENCE)) {
            reference = jars.schemas();
        }
        List<Map<String, String>> columns = new ArrayList<>();
        for (KafkaRelease release : KafkaRelease.ALL) {
            try (var jars = new ReleaseJars(release)) {
                columns.add(column(release, jars, reference));
            }
        }

        var table = new StringBuilder(HEADER);
        table.append(
                line("kind name", KafkaRelease.ALL.stream().map(KafkaRelease::version).toList()));
        for (String row : columns.getLast().keySet()) {
            table.append(
                    line(
                            row,
                            columns.stream()
                                    .map(column -> column.getOrDefault(row, NONE))
                                    .toList()));
        }
        Path generated =
                Files.writeString(
                        Files.createDirectories(Home.work()).resolve("kafka-releases.txt"), table);
        softly.assertThat(Home.checkout().resolve(TABLE))
                .as("To update the table, copy %s over it", generated)
                .hasSameTextualContentAs(generated);
        softly.assertAll();
    }

    /// Returns the ranges of one release, by the kind and name of their rows.
    private Map<String, String> column(
            KafkaRelease release, ReleaseJars jars, Map<String, MessageSchema> reference)
            throws ReflectiveOperationException {
        Map<String, String> column = new TreeMap<>();
        jars.features().forEach((name, range) -> column.put("feature " + name, range));
        for (MessageSchema newest : reference.values()) {
            MessageSchema own = find(jars.schemas(), newest.name());
            if (own == null || newest.stableVersions().isEmpty()) {
                continue;
            }
            List<Integer> common =
                    own.stableVersions().stream()
                            .filter(newest.stableVersions()::contains)
                            .toList();
            List<Integer> readable =
                    common.stream().filter(version -> own.hasSameLayout(newest, version)).toList();
            switch (newest.type()) {
                case "request" -> {
                    String response = newest.name().replaceAll("Request$", "Response");
                    softly.assertThat(readable)
                            .as("%s in %s", newest.name(), release)
                            .isEqualTo(common);
                    softly.assertThat(common)
                            .as("%s in %s", response, release)
                            .allMatch(version ->
                                    jars.schemas()
                                            .get(response)
                                            .hasSameLayout(reference.get(response), version));
                }
                case "coordinator-value" -> {
                    if (hasSameKey(newest, jars.schemas(), reference)) {
                        column.put("record " + newest.name(), range(readable));
                    }
                }
                default -> {
                    boolean isMetadata =
                            newest.type().equals("metadata") && own.apiKey() == newest.apiKey();
                    if (isMetadata || QUORUM_RECORDS.contains(newest.name())) {
                        column.put("record " + newest.name(), range(readable));
                    }
                }
            }
            for (String role : List.of("broker", "controller")) {
                if (own.isServedBy(role)) {
                    column.put(
                            role + " " + ApiKeys.forId(newest.apiKey()).name(),
                            range(own.stableVersions()));
                }
            }
        }
        return column;
    }

    /// Before Kafka 4.1, the legacy offset records were version 0 of the current ones.
    private static MessageSchema find(Map<String, MessageSchema> schemas, String name) {
        return schemas.getOrDefault(name, schemas.get(name.replace("Legacy", "")));
    }

    /// Whether the release reads the key of a coordinator record. Before Kafka 4.1, the version of
    /// a key was its record type.
    private static boolean hasSameKey(
            MessageSchema value,
            Map<String, MessageSchema> schemas,
            Map<String, MessageSchema> reference) {
        String name = value.name().replaceAll("Value$", "Key");
        MessageSchema key = find(schemas, name);
        int type = reference.get(name).apiKey();
        return key.apiKey() < 0
                ? key.stableVersions().contains(type)
                        && key.layout(type).matches(reference.get(name).layout(0))
                : key.apiKey() == type && key.hasSameLayout(reference.get(name), 0);
    }

    private static String range(List<Integer> versions) {
        if (versions.isEmpty()) {
            return NONE;
        }
        assertThat(versions).hasSize(versions.getLast() - versions.getFirst() + 1);
        return versions.size() == 1
                ? versions.getFirst().toString()
                : versions.getFirst() + "-" + versions.getLast();
    }

    private static String line(String row, List<String> cells) {
        var line = new StringBuilder("%-11s%-43s".formatted((Object[]) row.split(" ")));
        cells.forEach(cell -> line.append("%-7s".formatted(cell)));
        return line.toString().stripTrailing() + "\n";
    }
}
