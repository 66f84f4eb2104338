package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import org.HdrHistogram.Histogram;

/// Records the figures that several workloads have in common.
final class CommonFigures {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double MICROS_PER_SECOND = 1e6;

    /// The minimum number of samples above a reported percentile. Fewer could result from one or
    /// two stalls of the machine, each of which delays all requests in flight and those that
    /// follow.
    private static final double TAIL_SAMPLES_MIN = 20;

    private CommonFigures() {}

    /// Records CPU time per gigabyte, separately for the broker's work and for JIT compilation.
    static void perGigabyte(MeasuredBroker broker, String work, LoadMeter.Reading reading) {
        perGigabyte(broker, work, "broker CPU", reading.cpuTime(), reading.gigabytes());
    }

    /// Records CPU time per gigabyte for a measurement that did not use [LoadMeter].
    static void perGigabyte(
            MeasuredBroker broker,
            String work,
            String title,
            ProcessorTime processor,
            double gigabytes) {
        FigureUnit unit = FigureUnit.CPU_SECONDS_PER_GB;
        broker.recordFigure(work, "cpu", title, unit, processor.work() / gigabytes);
        broker.recordDetail(work, "gc", "of which GC", unit, processor.collector() / gigabytes);
        broker.recordDetail(
                work, "jit", "JIT compilation", unit, processor.compilers() / gigabytes);
    }

    /// Records CPU time per request, separately for the broker's work and for JIT compilation.
    static void perRequest(MeasuredBroker broker, String work, LoadMeter.Reading reading) {
        double each = MICROS_PER_SECOND / reading.counts().completed();
        FigureUnit unit = FigureUnit.CPU_MICROS_PER_REQUEST;
        broker.recordFigure(work, "cpu", "broker CPU", unit, reading.cpuTime().work() * each);
        broker.recordDetail(work, "gc", "of which GC", unit, reading.cpuTime().collector() * each);
        broker.recordDetail(
                work, "jit", "JIT compilation", unit, reading.cpuTime().compilers() * each);
    }

    /// Records client latencies, measured from each request's due time. A percentile is reported
    /// only if enough samples lie above it. The maximum is displayed but not compared.
    static void latencies(MeasuredBroker broker, String work, String what, Histogram nanos) {
        percentile(broker, work, "p50", what + " p50", nanos, 50);
        percentile(broker, work, "p99", what + " p99", nanos, 99);
        percentile(broker, work, "p999", what + " p99.9", nanos, 99.9);
        broker.recordDetail(
                work,
                "max",
                what + " max",
                FigureUnit.MILLIS,
                nanos.getMaxValue() / NANOS_PER_MILLI);
    }

    /// Records how late requests were sent, which is the part of the latency caused by the client
    /// or the machine.
    static void lateness(MeasuredBroker broker, String work, Histogram nanos) {
        broker.recordDetail(
                work,
                "late",
                "client send delay p99.9",
                FigureUnit.MILLIS,
                nanos.getValueAtPercentile(99.9) / NANOS_PER_MILLI);
    }

    private static void percentile(
            MeasuredBroker broker,
            String work,
            String name,
            String title,
            Histogram nanos,
            double percentile) {
        double beyond = nanos.getTotalCount() * (100 - percentile) / 100;
        if (beyond >= TAIL_SAMPLES_MIN) {
            broker.recordFigure(
                    work,
                    name,
                    title,
                    FigureUnit.MILLIS,
                    nanos.getValueAtPercentile(percentile) / NANOS_PER_MILLI);
        }
    }
}
