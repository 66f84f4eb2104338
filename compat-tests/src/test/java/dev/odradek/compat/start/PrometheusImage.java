package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A stand-in for `prom/prometheus` that needs no image registry. It runs Debian's Prometheus with
/// the user and paths of that image. Odradek's image supplies the C library and BusyBox.
final class PrometheusImage {
    private static final String NAME = "odradek-test/prometheus";
    private static final String DOCKERFILE =
            """
            FROM %s
            USER root
            COPY prometheus /usr/bin/prometheus
            RUN mkdir /prometheus && chown nobody /prometheus
            USER nobody
            ENTRYPOINT ["/bin/prometheus"]
            CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
            """;

    private PrometheusImage() {}

    /// Builds the image and returns its name.
    static String build() throws IOException {
        Requirement.program("prometheus", "prometheus");
        Path context = Files.createDirectories(Home.work().resolve("prometheus-image"));
        Files.writeString(
                context.resolve("Dockerfile"),
                DOCKERFILE.formatted(Image.as("apache/kafka").asCanonicalNameString()));
        String script = "cp \"$(command -v prometheus)\" . && docker build --network=none -t $0 .";
        // The classic builder needs no plug-in.
        Child.Ended built =
                Child.run(
                        context,
                        Map.of("DOCKER_BUILDKIT", "0"),
                        List.of("bash", "-c", script, NAME));
        assertThat(built.status()).as(built::toString).isZero();
        return NAME;
    }
}
