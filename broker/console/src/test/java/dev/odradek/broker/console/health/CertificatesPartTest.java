package dev.odradek.broker.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.security.CertificateEnd;
import dev.odradek.sim.SimClock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatesPartTest {
    @ParameterizedTest
    @CsvSource({
        "true, 31, ",
        "true, 29, CERTIFICATE_EXPIRING",
        "true, -1, CERTIFICATE_EXPIRED",
        "true, -99, CERTIFICATE_EXPIRED",
        "false, 29, CERTIFICATE_EXPIRING",
        "false, -1, CERTIFICATE_EXPIRING",
        "false, -31, "
    })
    void onlyTheNodesOwnExpiredCertificateFailsTheCheck(
            boolean isOwn, int daysLeft, NodeProblem.@Nullable Kind expected) {
        var clock = new SimClock();
        var end =
                new CertificateEnd(
                        "SSL",
                        isOwn,
                        "CN=secret",
                        clock.wallMs() + Duration.ofDays(daysLeft).toMillis());
        var part = new CertificatesPart(() -> List.of(end), clock);
        var report = new NodeReport.Builder();

        part.addTo(report);

        assertThat(report.build("").problems())
                .extracting(NodeProblem::kind)
                .containsExactlyElementsOf(Stream.ofNullable(expected).toList());
        assertThat(part.expired())
                .isEqualTo(
                        expected == NodeProblem.Kind.CERTIFICATE_EXPIRED
                                ? List.of("a certificate of listener SSL has expired")
                                : List.of());
    }
}
