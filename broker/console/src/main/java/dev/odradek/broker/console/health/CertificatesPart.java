package dev.odradek.broker.console.health;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.security.CertificateEnd;
import java.util.List;
import java.util.function.Supplier;

/// Reports when the certificates of the node's listeners end: in the metrics, the console and a
/// health check.
public record CertificatesPart(Supplier<List<CertificateEnd>> ends, Clock clock)
        implements NodePart {
    @Override
    public void addMetrics(Metrics metrics) {
        metrics.addAll(
                "odradek.security:type=Certificate,name=ExpiryTimestampSeconds,listener=*,role=*,subject=*",
                visitor -> {
                    for (CertificateEnd each : ends.get()) {
                        visitor.metric(
                                new Metric.Gauge(() -> endSeconds(each)),
                                each.listener(),
                                each.isOwn() ? "own" : "trusted",
                                each.subject());
                    }
                });
    }

    /// JMX keeps a gauge, so it must look the certificate up again after a renewal.
    private long endSeconds(CertificateEnd known) {
        return ends.get().stream()
                        .filter(each ->
                                each.listener().equals(known.listener())
                                        && each.subject().equals(known.subject()))
                        .findAny()
                        .orElse(known)
                        .endMs()
                / 1000;
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        long nowMs = clock.wallMs();
        for (CertificateEnd each : ends.get()) {
            if (each.needsAttention(nowMs)) {
                NodeProblem.Kind kind =
                        each.isFatal(nowMs)
                                ? NodeProblem.Kind.CERTIFICATE_EXPIRED
                                : NodeProblem.Kind.CERTIFICATE_EXPIRING;
                report.add(NodeProblem.of(kind, each.describe(nowMs)));
            }
        }
    }

    /// Returns a line for each listener with an expired certificate. It omits the subject, because
    /// health checks need no authentication.
    public List<String> expired() {
        long nowMs = clock.wallMs();
        return ends.get().stream()
                .filter(each -> each.isFatal(nowMs))
                .map(each -> "a certificate of listener " + each.listener() + " has expired")
                .distinct()
                .toList();
    }
}
