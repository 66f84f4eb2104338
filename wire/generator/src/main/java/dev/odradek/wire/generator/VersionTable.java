package dev.odradek.wire.generator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The API versions that the code implements, read from `implemented-versions.txt`. The generated
/// class `Apis` takes its APIs and their highest versions from this table and not from the schemas,
/// so that a newer Kafka release does not make a node advertise versions that no handler
/// implements.
///
/// @param byApi the versions by API name, such as `ListOffsets`
record VersionTable(Map<String, SchemaVersions> byApi) {

    private static final String RESOURCE = "implemented-versions.txt";

    static VersionTable load() throws IOException {
        try (InputStream in = VersionTable.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IOException("Missing resource " + RESOURCE);
            }
            return parse(new String(in.readAllBytes(), UTF_8));
        }
    }

    /// Parses rows of an API name and a version range. Skips empty lines and `#` comments.
    static VersionTable parse(String text) {
        Map<String, SchemaVersions> byApi = new LinkedHashMap<>();
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (!line.matches("\\w+ +\\d+(-\\d+)?")) {
                throw badRow(line, "is not an API name followed by a version range");
            }
            String api = line.substring(0, line.indexOf(' '));
            if (byApi.put(api, SchemaVersions.parse(line.substring(api.length()))) != null) {
                throw badRow(api, "occurs twice");
            }
        }
        return new VersionTable(byApi);
    }

    /// Returns the APIs that have a row, in the given order.
    ///
    /// @throws IllegalArgumentException if a row does not fit the schemas
    List<ApiPair> implemented(List<ApiPair> defined) {
        List<ApiPair> apis =
                defined.stream().filter(api -> byApi.containsKey(api.request().apiName())).toList();
        for (String name : byApi.keySet()) {
            if (apis.stream().noneMatch(api -> api.request().apiName().equals(name))) {
                throw badRow(name, "names an API that has no schema");
            }
        }
        apis.forEach(this::check);
        return apis;
    }

    /// Returns the row of an implemented API.
    SchemaVersions versions(ApiPair api) {
        return Objects.requireNonNull(byApi.get(api.request().apiName()));
    }

    private void check(ApiPair api) {
        KafkaSchema request = api.request();
        SchemaVersions row = versions(api);
        // Kafka may still change the format of an unstable version, so no row may include one.
        int highestStable =
                request.versions().highest() - (request.latestVersionUnstable() ? 1 : 0);
        if (row.isEmpty()) {
            throw badRow(request.apiName(), "has an empty range");
        }
        if (row.highest() > highestStable) {
            throw badRow(
                    request.apiName(),
                    "ends at version %d, but the schema's highest stable version is %d"
                            .formatted(row.highest(), highestStable));
        }
        // If Kafka removes a version, a node must not stop serving it unnoticed.
        if (row.lowest() != request.lowestCurrentVersion()) {
            throw badRow(
                    request.apiName(),
                    "starts at version %d, but the schema starts at %d"
                            .formatted(row.lowest(), request.lowestCurrentVersion()));
        }
    }

    private static IllegalArgumentException badRow(String row, String problem) {
        return new IllegalArgumentException("The row " + row + " of " + RESOURCE + " " + problem);
    }
}
