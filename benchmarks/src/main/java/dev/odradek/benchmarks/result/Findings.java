package dev.odradek.benchmarks.result;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects the samples and rejected measurements of a run. Figures are kept in insertion order.
public final class Findings {
    private final Map<String, Figure> figures = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<RejectedMeasurement> rejections = new ArrayList<>();

    /// Adds a sample.
    ///
    /// @throws IllegalArgumentException if its value is not finite
    public void add(Sample sample) {
        if (!Double.isFinite(sample.value())) {
            throw new IllegalArgumentException("the value is not finite: " + sample);
        }
        figures.putIfAbsent(sample.figure().key(), sample.figure());
        samples.add(sample);
    }

    public void add(RejectedMeasurement rejection) {
        rejections.add(rejection);
    }

    public Collection<Figure> figures() {
        return figures.values();
    }

    public Optional<Figure> figure(String key) {
        return Optional.ofNullable(figures.get(key));
    }

    public List<Sample> samples() {
        return samples;
    }

    /// Returns the samples that a workload recorded for one peer in one round.
    public List<Sample> samples(String work, String peer, int round) {
        return samples.stream()
                .filter(each -> each.figure().work().equals(work))
                .filter(each -> each.peer().equals(peer) && each.round() == round)
                .toList();
    }

    public List<RejectedMeasurement> rejections() {
        return rejections;
    }

    /// Returns the spread of a figure over a peer's rounds. Empty if there are no samples or any
    /// round of the workload was rejected, because a median of only the successful rounds would be
    /// biased.
    public Optional<Spread> spread(Figure figure, String peer) {
        if (rejections.stream()
                .anyMatch(each -> each.work().equals(figure.work()) && each.peer().equals(peer))) {
            return Optional.empty();
        }
        List<Double> values =
                samples.stream()
                        .filter(each -> each.peer().equals(peer))
                        .filter(each -> each.figure().equals(figure))
                        .map(Sample::value)
                        .toList();
        return values.isEmpty() ? Optional.empty() : Optional.of(Spread.of(values));
    }
}
