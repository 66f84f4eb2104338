package dev.odradek.broker.metrics.text;

import java.util.List;

/// How an attribute of an MBean is shown.
///
/// @param name that of its family
/// @param labels a label for each key of the MBean's name, or [Line#JOINED]
/// @param last a label with its value; empty for none
/// @param isLabel whether the attribute is a text and becomes a label of the number 1
record Series(String name, SeriesType type, List<String> labels, String last, boolean isLabel) {}
