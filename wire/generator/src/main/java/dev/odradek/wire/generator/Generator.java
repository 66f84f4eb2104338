package dev.odradek.wire.generator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Reads all message definitions and writes all generated sources of `wire`.
public final class Generator {

    private static final String WIRE = "dev.odradek.wire";
    private static final String MESSAGES = "dev.odradek.wire.message";
    private static final String METADATA = "dev.odradek.wire.metadata";
    private static final String COORDINATOR = "dev.odradek.wire.coordinator";
    private static final String JSON = "dev.odradek.wire.json";

    private final String kafkaRelease;
    private final OutputFolder output;

    private Generator(String kafkaRelease, OutputFolder output) {
        this.kafkaRelease = kafkaRelease;
        this.output = output;
    }

    /// @param args the folder that contains one folder of definitions per jar, the output folder,
    ///   the Kafka release, and optionally the version of this project
    public static void main(String[] args) throws IOException {
        if (args.length != 3 && args.length != 4) {
            throw new IllegalArgumentException(
                    "Expected arguments: schema folder, output folder, Kafka release [, version]");
        }
        List<KafkaSchema> schemas = readAll(Path.of(args[0]));
        OutputFolder output = new OutputFolder(Path.of(args[1]));
        new Generator(args[2], output).writeAll(schemas, Overlay.load(), VersionTable.load());
        String version = args.length == 4 ? args[3] : "unreleased";
        output.write(WIRE, "BuildVersions", BuildVersionsSource.of(WIRE, version, args[2]));
        output.deleteOthers();
    }

    private static List<KafkaSchema> readAll(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
        }
        Path legacy = folder.resolve(LegacyDefinitions.FOLDER);
        List<String> legacyTexts = new ArrayList<>();
        for (Path file : files) {
            if (file.startsWith(legacy)) {
                legacyTexts.add(Files.readString(file));
            }
        }
        KafkaSchemaReader reader = new KafkaSchemaReader(legacyTexts);
        List<KafkaSchema> schemas = new ArrayList<>();
        for (Path file : files) {
            String artifact = folder.relativize(file).getName(0).toString();
            KafkaSchema schema = file.startsWith(legacy) ? null : reader.read(file, artifact);
            if (schema != null) {
                schemas.add(schema);
            }
        }
        if (schemas.isEmpty()) {
            throw new IOException("No message definitions found in " + folder);
        }
        return schemas;
    }

    private void writeAll(List<KafkaSchema> schemas, Overlay overlay, VersionTable table)
            throws IOException {
        for (KafkaSchema schema : schemas) {
            String home = packageOf(schema);
            output.write(home, schema.name(), MessageSource.of(schema, home, kafkaRelease));
        }
        checkHeaders(schemas, "request", "RequestHeader");
        checkHeaders(schemas, "response", "ResponseHeader");
        List<ApiPair> apis = ApiPair.pairs(schemas);
        List<ApiPair> implemented = table.implemented(apis);
        output.write(MESSAGES, "Apis", ApisSource.of(implemented, table, MESSAGES, kafkaRelease));
        output.write(
                MESSAGES,
                "ErrorReplies",
                ErrorRepliesSource.of(implemented, overlay, MESSAGES, kafkaRelease));
        for (ApiPair api : apis) {
            for (KafkaSchema schema : List.of(api.request(), api.response())) {
                output.write(
                        JSON,
                        JsonSource.className(schema),
                        JsonSource.of(schema, JSON, MESSAGES, kafkaRelease));
            }
        }
        output.write(JSON, "MessageJson", JsonSource.registry(apis, JSON, MESSAGES, kafkaRelease));
        writeRegistries(schemas);
        writePackage(MESSAGES, "Requests, responses and their headers.");
        writePackage(
                METADATA,
                "Records of the metadata log and its snapshots, the control records of any log,"
                        + " and the file contents of KRaft and tiered storage.");
        writePackage(
                COORDINATOR,
                "Keys and values of the records that coordinators store in internal topics, and"
                        + " the consumer protocol's embedded messages.");
    }

    private static void checkHeaders(List<KafkaSchema> schemas, String kind, String headerName) {
        KafkaSchema header =
                schemas.stream()
                        .filter(schema -> schema.name().equals(headerName))
                        .findAny()
                        .orElseThrow(() -> new IllegalArgumentException("Missing " + headerName));
        for (KafkaSchema schema : of(schemas, header.artifact(), kind)) {
            schema.headerVersions().checkDefinedBy(header, schema.name());
        }
    }

    private void writeRegistries(List<KafkaSchema> schemas) throws IOException {
        RegistrySource registries = new RegistrySource(kafkaRelease);
        output.write(
                METADATA,
                "MetadataRecords",
                registries.metadata(METADATA, of(schemas, "kafka-metadata", "metadata")));
        writeCoordinatorRegistry(registries, schemas, "kafka-group-coordinator", "GroupRecords");
        writeCoordinatorRegistry(
                registries, schemas, "kafka-transaction-coordinator", "TransactionRecords");
        writeCoordinatorRegistry(registries, schemas, "kafka-share-coordinator", "ShareRecords");
    }

    private void writeCoordinatorRegistry(
            RegistrySource registries, List<KafkaSchema> schemas, String artifact, String name)
            throws IOException {
        output.write(
                COORDINATOR,
                name,
                registries.coordinator(
                        COORDINATOR,
                        name,
                        of(schemas, artifact, "coordinator-key"),
                        of(schemas, artifact, "coordinator-value")));
    }

    private static List<KafkaSchema> of(List<KafkaSchema> schemas, String artifact, String kind) {
        return schemas.stream()
                .filter(schema -> schema.artifact().equals(artifact) && schema.kind().equals(kind))
                .sorted(Comparator.comparingInt(KafkaSchema::apiKey))
                .toList();
    }

    private static String packageOf(KafkaSchema schema) {
        return switch (schema.kind()) {
            case "request", "response", "header" -> MESSAGES;
            case "metadata" -> METADATA;
            case "coordinator-key", "coordinator-value" -> COORDINATOR;
            case "data" -> {
                if (schema.name().equals("DefaultPrincipalData")) {
                    yield MESSAGES;
                }
                yield schema.name().startsWith("ConsumerProtocol") ? COORDINATOR : METADATA;
            }
            default ->
                    throw new IllegalArgumentException(
                            schema.name() + " has the unknown kind " + schema.kind());
        };
    }

    private void writePackage(String javaPackage, String what) throws IOException {
        JavaText file = new JavaText();
        file.line("/// " + what + " All generated from Apache Kafka " + kafkaRelease + ".");
        file.line("///");
        file.line("/// Threads: each message belongs to one thread at a time.");
        file.line("@NullMarked");
        file.line("package " + javaPackage + ";").line("");
        file.line("import org.jspecify.annotations.NullMarked;");
        output.write(javaPackage, "package-info", file.toString());
    }
}
