package dev.odradek.broker.registry.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.api.Test;

/// Requests whose work grows with the number of versions in their subject.
class ManyVersionsTest {
    private final TestRegistry registry = new TestRegistry();

    @Test
    void comparisonsWithAllVersionsShareOneLimit() {
        // Each comparison is charged for the longest match, but finds one at once.
        String pattern = "{'pattern':'|([ab]){1000}'}";
        for (int version = 1; version <= 30; version++) {
            registry.stored(
                    "s",
                    version,
                    version,
                    "{'const':'" + "a".repeat(4_000) + version + "'}",
                    ",'schemaType':'JSON'");
        }
        String request = TestRegistry.body(pattern, ",'schemaType':'JSON'");
        String check = "POST /compatibility/subjects/s/versions?verbose=true";
        assertThat(registry.call(check, request)).contains("'is_compatible':true");

        registry.call("PUT /config/s", "{'compatibility':'BACKWARD_TRANSITIVE'}");

        assertThat(registry.call(check, request))
                .contains("'is_compatible':false", "use a level that is not transitive");
    }

    @Test
    void largeMetadataIsNotComparedWithEveryVersion() {
        for (int version = 1; version <= 60; version++) {
            registry.stored("s", version, version, "'int'", "");
        }
        String names = String.join(",", Collections.nCopies(40_000, "'a'"));
        String request = TestRegistry.body("'int'", ",'metadata':{'sensitive':[" + names + "]}");

        assertThat(registry.send("POST /subjects/s", request).body())
                .contains("too large to compare");
    }
}
