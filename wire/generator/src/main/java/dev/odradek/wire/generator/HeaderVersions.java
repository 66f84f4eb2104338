package dev.odradek.wire.generator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The header version that precedes each version of a request or response.
///
/// Since Kafka 4.5, a definition states this under the key `headerVersions`, as in `{"0-1": "1",
/// "2+": "2"}`, because request header 3 cannot be derived from the body (KIP-1313). In earlier
/// releases, a flexible body implies the flexible header (KIP-482).
///
/// @param byVersion the header versions, indexed by message version; the last one also applies to
///   all higher versions. Empty for a message that has no header
record HeaderVersions(List<Integer> byVersion) {

    static final String KEY = "headerVersions";

    /// Reads the header versions of a definition, or derives them if it states none.
    ///
    /// @param flexible the flexible versions of the message
    static HeaderVersions of(JsonNode definition, SchemaVersions flexible) {
        String name = definition.path("name").asText();
        String kind = definition.path("type").asText();
        JsonNode stated = definition.get(KEY);
        if (!kind.equals("request") && !kind.equals("response")) {
            if (stated != null) {
                throw new IllegalArgumentException(name + " has " + KEY + " but no header");
            }
            return new HeaderVersions(List.of());
        }
        if (stated != null) {
            return parse(name, stated);
        }
        int plainHeader = kind.equals("request") ? 1 : 0;
        // ApiVersionsResponse keeps header 0, so that clients of any release can read it (KIP-511).
        if (flexible.isEmpty() || name.equals("ApiVersionsResponse")) {
            return new HeaderVersions(List.of(plainHeader));
        }
        var byVersion = new ArrayList<>(Collections.nCopies(flexible.lowest(), plainHeader));
        byVersion.add(plainHeader + 1);
        return new HeaderVersions(byVersion);
    }

    private static HeaderVersions parse(String name, JsonNode stated) {
        Map<SchemaVersions, Integer> byRange =
                new TreeMap<>(
                        Comparator.comparingInt(SchemaVersions::lowest)
                                .thenComparingInt(SchemaVersions::highest));
        for (Map.Entry<String, JsonNode> entry : stated.properties()) {
            byRange.put(
                    SchemaVersions.parse(entry.getKey()),
                    Integer.parseInt(entry.getValue().asText()));
        }
        List<Integer> byVersion = new ArrayList<>();
        int next = 0;
        for (Map.Entry<SchemaVersions, Integer> entry : byRange.entrySet()) {
            SchemaVersions range = entry.getKey();
            if (range.isEmpty() || range.lowest() != next) {
                throw badRanges(name);
            }
            int count = range.isOpenEnded() ? 1 : range.highest() - range.lowest() + 1;
            byVersion.addAll(Collections.nCopies(count, entry.getValue()));
            next = range.highest() + 1;
        }
        if (byRange.keySet().stream().noneMatch(SchemaVersions::isOpenEnded)) {
            throw badRanges(name);
        }
        return new HeaderVersions(byVersion);
    }

    private static IllegalArgumentException badRanges(String name) {
        return new IllegalArgumentException(
                "The " + KEY + " of " + name + " do not cover each version from 0 up exactly once");
    }

    /// Checks that the definition of the header has all these versions.
    ///
    /// @param message the name of the request or response
    void checkDefinedBy(KafkaSchema header, String message) {
        for (int version : byVersion) {
            if (!header.versions().contains(version)) {
                throw new IllegalArgumentException(
                        "%s uses version %d of %s, which has only %s"
                                .formatted(
                                        message,
                                        version,
                                        header.name(),
                                        header.versions().inWords()));
            }
        }
    }
}
