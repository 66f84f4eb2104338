package dev.odradek.compat.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A program that uses the serializers of a schema registry. It produces `spool` and `thread` with
/// two versions of a schema, tries an incompatible third, consumes, and prints what happened.
public enum RegistryClient {
    CONFLUENT_JAVA,
    CONFLUENT_PYTHON,
    CONFLUENT_JAVASCRIPT,
    KAFKAJS;

    public List<String> formats() {
        return this == CONFLUENT_JAVA ? List.of("AVRO") : List.of("AVRO", "JSON", "PROTOBUF");
    }

    /// Skips the test if the client is not installed.
    public Child.Ended run(Node node, String registryUrl, String topic, String format) {
        var command = new ArrayList<>(program());
        command.addAll(List.of(node.bootstrap(), registryUrl, topic, format));
        return Child.run(
                node.directory().resolve(topic),
                Map.of("CLIENTS", NodeJs.folder().toString()),
                command);
    }

    private List<String> program() {
        return switch (this) {
            case CONFLUENT_JAVA -> {
                Path flink = Downloads.profile("registry-client");
                yield List.of(
                        Home.java(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        Home.kafkaClassPath() + ":" + flink + "/*",
                        ForeignClient.resource("RegistryClient.java"));
            }
            case CONFLUENT_PYTHON ->
                    List.of(python(), ForeignClient.resource("registry_client.py"));
            case CONFLUENT_JAVASCRIPT -> javaScript("@confluentinc/schemaregistry", "confluent");
            case KAFKAJS -> javaScript("@kafkajs/confluent-schema-registry", "kafkajs");
        };
    }

    /// The interpreter that has the serializers. Skips the test if it is not installed.
    public static String python() {
        Path python = Home.npm().resolveSibling("python/bin/python");
        if (!Files.isExecutable(python) && Requirement.isOnPath("micromamba")) {
            Requirement.missing("Confluent's Python serializers", ".ci/python");
        } else if (!Files.isExecutable(python)) {
            Requirement.notAllowed("Confluent's Python serializers need micromamba");
        }
        return python.toString();
    }

    private static List<String> javaScript(String module, String library) {
        NodeJs.require(module);
        return List.of(
                NodeJs.binary().toString(), ForeignClient.resource("registry-client.mjs"), library);
    }
}
