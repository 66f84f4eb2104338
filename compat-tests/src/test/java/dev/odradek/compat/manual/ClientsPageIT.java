package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.RegistryClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the examples of `docs/operating/clients.md`.
@Tag("long")
class ClientsPageIT {
    private final Page page;
    private final String registry = "http://127.0.0.1:" + Ports.free();

    ClientsPageIT() throws IOException {
        page = Page.read("operating/clients.md");
    }

    @Test
    void kcatReadsItsRecord() throws IOException {
        ForeignClient.KCAT.require();
        assertThat(page.headings()).containsExactly("kcat");
        try (var host = PackagedMachine.standalone("clients-page-kcat")) {
            host.restart();

            assertThat(run(host, "bash -e", "kcat", "sh")).contains("hello");
        }
    }

    @Test
    void javaReadsItsRecord() throws IOException {
        String launcher = "'%s' -cp '%s'".formatted(Home.java(), Home.kafkaClassPath());
        try (var host = PackagedMachine.standalone("clients-page-java")) {
            host.restart();

            assertThat(run(host, launcher, "Java", "java")).contains("hello");
        }
    }

    @Test
    void pythonReadsItsRecordsWithAndWithoutSchema() throws IOException {
        String python = "'" + RegistryClient.python() + "'";
        String listSubjects = "curl -fsS " + registry + "/subjects";
        try (var host = PackagedMachine.standalone("clients-page-python")) {
            host.configure("odradek.registry.listener=" + registry);
            host.restart();
            host.await(listSubjects, "[]");

            assertThat(run(host, python, "Python", "python")).contains("hello");
            assertThat(run(host, python, "Serializers", "python")).contains("{'item': 'spool'}");
            assertThat(host.output(listSubjects)).contains("orders-value");
        }
    }

    /// Runs the example below a heading as a file, and returns the lines that it prints.
    private List<String> run(PackagedMachine host, String launcher, String heading, String language)
            throws IOException {
        String file = "Hello." + language;
        host.write(
                file,
                String.join("", page.blocks(heading, language))
                        .replace("localhost:9092", "kafka-1:9092")
                        .replace("http://127.0.0.1:8081", registry));
        return host.output(launcher + " /etc/odradek/" + file).lines().toList();
    }
}
