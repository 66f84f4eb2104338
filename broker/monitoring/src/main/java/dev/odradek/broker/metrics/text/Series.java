package dev.odradek.broker.metrics.text;

import java.util.List;

/// The Prometheus representation of an MBean attribute.
///
/// @param name the family name
/// @param labels a label for each key of the MBean name, or [LineTemplate#JOINED]
/// @param constantLabel a constant final label with its value; empty for none
/// @param isLabel whether the attribute is text, which is exported as a label with the sample value
///   1
record Series(
        String name, SeriesType type, List<String> labels, String constantLabel, boolean isLabel) {}
