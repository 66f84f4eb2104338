package dev.odradek.broker.health;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.admin.ConfigSource;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.MetadataResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Collects what a bug report needs into a ZIP archive. It reads no records, no properties file, no
/// metadata log and no environment. Text enters it only through [PublicSettings], [PublicText] and
/// [LogExcerpt].
record BugReport(ClusterSurvey survey, HealthReport health, Path logs) {
    private static final List<String> LOG_FILES =
            List.of("server.log", "controller.log", "state-change.log", "log-cleaner.log");
    private static final int LOG_BYTES_MAX = 8 << 20;

    /// @param file must not exist
    /// @return the names of the entries
    List<String> writeTo(Path file) throws IOException {
        var entries = new LinkedHashMap<String, String>();
        entries.put("health.json", health.json(PublicText::of).toText());
        entries.put("machine.txt", machine());
        try {
            MetadataResponse metadata = survey.metadata(true);
            entries.put("partitions.txt", partitions(metadata));
            ClusterSurvey.brokers(metadata)
                    .forEach((id, address) ->
                            entries.put("broker-" + id + ".txt", configs(id, address)));
        } catch (IOException e) {
            entries.put("partitions.txt", PublicText.of(String.valueOf(e.getMessage())));
        }
        for (String name : LOG_FILES) {
            for (Path log : newestTwo(name)) {
                entries.put("logs/" + log.getFileName(), tail(log));
            }
        }
        try (var zip = new ZipOutputStream(createPrivate(file))) {
            for (var entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return List.copyOf(entries.keySet());
    }

    /// The mode is set by the creation itself, so no other user can open the file meanwhile. An
    /// existing file or link is rejected, because it would keep its own mode.
    private static OutputStream createPrivate(Path file) throws IOException {
        return Channels.newOutputStream(
                Files.newByteChannel(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------"))));
    }

    private static String machine() {
        return Stream.of("os.name", "os.version", "os.arch", "java.vendor", "java.runtime.version")
                .map(name -> name + "=" + System.getProperty(name) + "\n")
                .collect(Collectors.joining());
    }

    private static String partitions(MetadataResponse metadata) {
        var text = new StringBuilder();
        for (var topic : metadata.topics()) {
            for (var each : topic.partitions()) {
                text.append(
                        "%s-%d leader=%d epoch=%d replicas=%s isr=%s offline=%s\n"
                                .formatted(
                                        topic.name(),
                                        each.partitionIndex(),
                                        each.leaderId(),
                                        each.leaderEpoch(),
                                        each.replicaNodes(),
                                        each.isrNodes(),
                                        each.offlineReplicas()));
            }
        }
        return text.toString();
    }

    private String configs(int id, PeerAddress address) {
        var resource =
                new DescribeConfigsRequest.DescribeConfigsResource()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName(Integer.toString(id))
                        .configurationKeys(null);
        var result =
                survey.calls()
                        .send(
                                address,
                                Apis.DESCRIBE_CONFIGS,
                                new DescribeConfigsRequest().resources(List.of(resource)))
                        .join();
        if (!(result.response() instanceof DescribeConfigsResponse response)) {
            return PublicText.of(result.failure());
        }
        var lines = new TreeSet<String>();
        for (var described : response.results()) {
            if (described.errorCode() != 0) {
                lines.add("Failed to describe the configs: " + ErrorCode.of(described.errorCode()));
            }
            described.configs().stream()
                    .filter(each -> each.configSource() != ConfigSource.DEFAULT.code())
                    .map(each ->
                            PublicSettings.line(
                                    each.name(), each.isSensitive() ? null : each.value()))
                    .forEach(lines::add);
        }
        return String.join("\n", lines) + "\n";
    }

    /// Returns the current file and the last rolled one, because the hour may just have begun.
    private List<Path> newestTwo(String name) throws IOException {
        if (!Files.isDirectory(logs)) {
            return List.of();
        }
        var rolled = Pattern.compile(Pattern.quote(name) + "\\.[\\d-]+").asMatchPredicate();
        try (Stream<Path> files = Files.list(logs)) {
            Optional<Path> last =
                    files.filter(file -> rolled.test(String.valueOf(file.getFileName())))
                            .max(Comparator.naturalOrder());
            return Stream.concat(last.stream(), Stream.of(logs.resolve(name)))
                    .filter(Files::isRegularFile)
                    .toList();
        }
    }

    private static String tail(Path log) {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - LOG_BYTES_MAX));
            return LogExcerpt.of(new String(in.readNBytes(LOG_BYTES_MAX), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return "Failed to read the file: " + e;
        }
    }
}
