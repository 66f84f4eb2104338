package dev.odradek.broker.registry.rest;

import dev.odradek.wire.BuildVersions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The routes that identify the server, which health checks use.
public record ServerRoutes(String clusterId, String commit) {
    List<RestRoute> routes() {
        var clusters =
                new TreeMap<>(
                        Map.of(
                                "kafka-cluster",
                                clusterId,
                                "schema-registry-cluster",
                                "schema-registry"));
        var scope = new TreeMap<String, Object>(Map.of("path", List.of(), "clusters", clusters));
        var version = new TreeMap<>(Map.of("version", BuildVersions.ODRADEK, "commitId", commit));
        return List.of(
                new RestRoute(
                        "GET", "v1/metadata/id", _ -> Responses.constant(Map.of("scope", scope))),
                new RestRoute("GET", "v1/metadata/version", _ -> Responses.constant(version)),
                new RestRoute("GET", "version", _ -> Responses.constant(version)));
    }
}
