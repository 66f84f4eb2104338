package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Runs a node as on other machines: with every codec, over TLS, and through a crash.
class PlatformsIT {
    /// JVM options that turn off the Linux system calls, and netty's epoll and BoringSSL.
    static final String NOT_LINUX =
            "-Dos.name=Darwin -Dio.netty.transport.noNative=true -Dio.netty.handler.ssl.noOpenSsl=true";

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int RECORDS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Test
    void servesWithoutLinuxCallsAndNativeTransports() throws IOException {
        assertThat(serve("platform-not-linux", "KAFKA_OPTS", NOT_LINUX))
                .doesNotContain("netty_transport_native_epoll", "netty_tcnative");
    }

    /// The property names the JDK that `.ci/arm` installs.
    @Test
    @EnabledIfSystemProperty(named = "odradek.arm.jdk", matches = ".+")
    void servesOnArmWithNativeLibraries() throws IOException {
        Path jdk = Home.checkout().resolve(System.getProperty("odradek.arm.jdk"));

        assertThat(serve("platform-arm", "JAVA_HOME", jdk.toString()))
                .contains(
                        "netty_transport_native_epoll_aarch_64",
                        "netty_tcnative_linux_aarch_64",
                        "aarch64/libsnappyjava",
                        "aarch64/liblz4-java",
                        "aarch64/libzstd-jni");
    }

    /// @return the memory map of the process that received the records
    private static String serve(String name, String variable, String value) throws IOException {
        var certificates = Certificates.make(Home.work().resolve(name + "-certificates"), "node");
        var settings = new TreeMap<>(certificates.settings("node"));
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL");
        try (Node node = Node.create(name, settings)) {
            node.format(Node.Kind.ODRADEK).environment(variable, value);
            var clients =
                    Clients.of(node.bootstrap())
                            .with(certificates.trust())
                            .with("security.protocol", "SSL");
            node.start(Node.Kind.ODRADEK);
            CODECS.forEach(codec -> produce(clients, codec));
            String maps = Files.readString(Path.of("/proc/" + node.process().pid() + "/maps"));
            assertThat(node.process().output()).doesNotContain(" ERROR ");
            node.kill().start(Node.Kind.ODRADEK);
            CODECS.forEach(codec -> consume(clients, codec));
            node.stop();
            return maps;
        }
    }

    private static void produce(Clients clients, String codec) {
        try (var producer = clients.with("compression.type", codec).textProducer()) {
            values(codec)
                    .forEach(value -> {
                        var _ = producer.send(new ProducerRecord<>(codec, 0, null, value));
                    });
        }
    }

    private static void consume(Clients clients, String codec) {
        var read = new ArrayList<String>();
        try (var consumer = clients.with("auto.offset.reset", "earliest").textConsumer()) {
            consumer.assign(List.of(new TopicPartition(codec, 0)));
            Await.within(TIMEOUT)
                    .repeatUntil(
                            "the records of topic " + codec,
                            () -> read.size() >= RECORDS,
                            () ->
                                    consumer.poll(Duration.ofMillis(200))
                                            .forEach(record -> read.add(record.value())));
        }
        assertThat(read).isEqualTo(values(codec));
    }

    private static List<String> values(String codec) {
        return IntStream.range(0, RECORDS)
                .mapToObj(number -> (codec + number).repeat(100))
                .toList();
    }
}
