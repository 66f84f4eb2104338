package dev.odradek.compat.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.example.StartupPlugins;

/// The files, settings and environment of one start of a single node. A scenario modifies them.
final class Setup implements AutoCloseable {
    private static final int NOBODY = 65_534;

    final Node node;
    final Path data;
    final Map<String, String> environment = new HashMap<>();
    private final List<String> prefix = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();

    /// @param template a data directory, of which the node gets a copy
    Setup(Node node, Path template) throws IOException {
        this.node = node;
        this.data = node.dataDirectory();
        Folders.deleteTree(data);
        Folders.deleteTree(node.logs());
        Folders.deleteTree(file(""));
        Files.createDirectories(file(""));
        copy(template, data);
        arguments.add(node.propertiesFile().toString());
        environment.put("LOG_DIR", node.logs().toString());
        environment.put("CLASSPATH", pluginClassPath());
    }

    static String pluginClassPath() {
        return Path.of(
                        URI.create(
                                StartupPlugins.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()))
                .toString();
    }

    static void copy(Path source, Path target) throws IOException {
        for (Path each : Folders.walk(source)) {
            Files.copy(each, target.resolve(source.relativize(each)));
        }
    }

    /// Returns a path for an additional file.
    Path file(String name) {
        return node.directory().resolve("files").resolve(name);
    }

    Path write(Path file, String text) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        return Files.writeString(file, text);
    }

    /// @param settings `name=value` pairs
    Setup set(String... settings) {
        Stream.of(settings).forEach(each -> arguments.addAll(List.of("--override", each)));
        return this;
    }

    Setup set(Map<String, String> settings) {
        settings.forEach((name, value) -> set(name + "=" + value));
        return this;
    }

    Setup export(String name, Object value) {
        environment.put(name, value.toString());
        return this;
    }

    Setup asDaemon() {
        arguments.addFirst("-daemon");
        return this;
    }

    /// Sets the security protocol of the listener for clients and brokers.
    Setup secure(String protocol) {
        return set("listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:" + protocol);
    }

    /// @param jaas the login module and its options
    Setup sasl(String mechanism, String jaas) {
        String name =
                "listener.name.plaintext."
                        + mechanism.toLowerCase(Locale.ROOT)
                        + ".sasl.jaas.config";
        return secure("SASL_PLAINTEXT")
                .set(
                        "sasl.enabled.mechanisms=" + mechanism,
                        "sasl.mechanism.inter.broker.protocol=" + mechanism,
                        name + "=" + jaas);
    }

    Setup listenOn(String address) {
        return set(
                "listeners=PLAINTEXT://"
                        + address
                        + ",CONTROLLER://"
                        + node.bootstrap("CONTROLLER"));
    }

    /// Adds a second log directory with this content of `meta.properties`.
    Path secondDirectory(String metaProperties) throws IOException {
        Path second = file("second");
        write(second.resolve("meta.properties"), metaProperties.replace(' ', '\n'));
        set("log.dirs=" + data + "," + second);
        return second;
    }

    /// Replaces the data directory with a newly formatted one.
    Setup reformat() throws IOException {
        return reformat(KafkaRelease.REFERENCE.minorVersion());
    }

    /// @param release a metadata version, which may be unstable
    Setup reformat(String release) throws IOException {
        Folders.deleteTree(data);
        Path properties =
                write(
                        file("format.properties"),
                        Files.readString(node.propertiesFile())
                                + "unstable.feature.versions.enable=true\n");
        var command =
                new ArrayList<>(
                        List.of(CheckResult.script("kafka-storage.sh"), "format", "--standalone"));
        command.addAll(List.of("-t", Node.CLUSTER_ID, "-c", properties.toString()));
        command.addAll(List.of("--release-version", release));
        Child.Ended ended = Child.run(file(""), Map.of(), command);
        assertThat(ended.status()).as(ended.toString()).isZero();
        return this;
    }

    /// Writes the metadata log of a newly formatted node.
    ///
    /// @param record the only record in hexadecimal: frame version, type, version and fields
    void writeMetadataLog(String record) throws IOException {
        var value = new SimpleRecord(HexFormat.ofDelimiter(" ").parseHex(record));
        Files.write(
                data.resolve("__cluster_metadata-0/00000000000000000000.log"),
                Utils.toArray(MemoryRecords.withRecords(0, Compression.NONE, 1, value).buffer()));
    }

    /// Listens on a port in this process until the scenario ends.
    int occupy(int port) throws IOException {
        resources.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        return port;
    }

    /// Locks the data directory in this process until the scenario ends.
    void lock() throws IOException {
        var channel = FileChannel.open(data.resolve(".lock"), StandardOpenOption.WRITE);
        resources.add(channel);
        resources.add(0, channel.lock());
    }

    /// Runs the check and the start without root's privileges, but with access to all data.
    Setup unprivileged() throws IOException {
        if (System.getProperty("user.name").equals("root")) {
            Requirement.program("setpriv", "util-linux");
            prefix.addAll(
                    List.of(
                            "setpriv",
                            "--reuid=" + NOBODY,
                            "--regid=" + NOBODY,
                            "--clear-groups",
                            "--"));
            for (Path each : Folders.walk(data)) {
                Files.setAttribute(each, "unix:uid", NOBODY);
            }
        }
        return this;
    }

    /// Changes the permissions of a file until the scenario ends.
    void restrict(Path file, String permissions) throws IOException {
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
        resources.add(() -> Files.setPosixFilePermissions(file, before));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    CheckResult check() {
        return CheckResult.run(prefix, environment, arguments);
    }

    Child start() {
        var command = new ArrayList<>(prefix);
        command.add(CheckResult.script("kafka-server-start.sh"));
        command.addAll(arguments);
        return Child.start(Home.work().resolve("check-output"), "start", environment, command);
    }

    /// Returns the name, modification time and size of every file of the node. It opens none,
    /// because closing the lock file would release this process's lock.
    static List<String> describeFiles(Path directory) throws IOException {
        List<String> files = new ArrayList<>();
        for (Path each : Folders.walk(directory)) {
            files.add(each + " " + Files.getLastModifiedTime(each) + " " + Files.size(each));
        }
        return files;
    }

    @Override
    public void close() {
        for (AutoCloseable resource : resources) {
            try {
                resource.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }
}
