package dev.odradek.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Figures;
import java.util.List;
import java.util.stream.IntStream;

/// Kafka's Java producer and a consumer group in the client pod. The producer is idempotent and has
/// the default timeouts. Both read their security settings from the pod's `client.properties`.
final class Load {
    private static final int RECORDS_PER_SECOND = 500;

    private final Kubernetes kubernetes;

    private Load(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /// Creates the topic `load`, and returns when its first records have been consumed.
    static Load start(Kubernetes kubernetes) {
        // The verifiable producer turns retries off, unlike the client that it wraps.
        kubernetes.run(
                """
                client bash -c 'touch client.properties; { cat client.properties; echo retries=2147483647; echo enable.idempotence=true; } >producer.properties'
                load="--bootstrap-server odradek:9092 --topic load --command-config"
                client kafka-topics $load client.properties --create --partitions 12
                launch() { client bash -c 'echo $$ >$0.pid; exec "$@"' "$@" >$1.out 2>$1.err; }
                launch consumer kafka-console-consumer $load client.properties --group load --from-beginning &
                consumer=$!
                launch producer kafka-verifiable-producer $load producer.properties --throughput %d &
                producer=$!
                """
                        .formatted(RECORDS_PER_SECOND));
        kubernetes.await("test -s consumer.out && echo consuming", "consuming");
        return new Load(kubernetes);
    }

    /// Stops the clients. Asserts that every send succeeded, that no partition lacked in-sync
    /// replicas, and that the group read every record once.
    void verify(String title) {
        stop("producer");
        int sent = count("grep -o '\"sent\":[0-9]*' producer.out | cut -d: -f2");
        assertThat(count("grep -c producer_send_error producer.out")).isZero();
        assertThat(count("grep -c producer_send_success producer.out")).isEqualTo(sent);
        assertThat(count("grep -c NOT_ENOUGH_REPLICAS producer.err")).isZero();

        Await.until("all records", () -> count("sort -u consumer.out | wc -l"), n -> n >= sent);
        stop("consumer");
        List<String> expected = IntStream.range(0, sent).mapToObj(String::valueOf).toList();
        assertThat(kubernetes.output("sort -n consumer.out").lines()).isEqualTo(expected);

        new Figures(title, "count")
                .row("records acknowledged and consumed", sent)
                .row("batches that the producer retried", count("grep -c retrying producer.err"))
                .print();
    }

    private void stop(String name) {
        kubernetes.run("client bash -c 'kill $(cat %s.pid)'; wait $%<s || true".formatted(name));
    }

    private int count(String command) {
        return Integer.parseInt(kubernetes.attempt(command).output().strip());
    }
}
