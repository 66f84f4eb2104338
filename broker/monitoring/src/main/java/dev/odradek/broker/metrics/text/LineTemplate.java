package dev.odradek.broker.metrics.text;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// A template for the lines of a series, holding the text around the label values: `name{topic="`,
/// `",partition="`, `"} `. Created once for all series that differ only in their label values.
final class LineTemplate {
    /// A placeholder label name whose value is appended to the previous label's value, after a
    /// colon.
    static final String JOINED = ":";

    private final byte[][] pieces;

    /// @param name the series name
    /// @param labels the label names, in the order of the values; may include [#JOINED]
    /// @param constantLabel a constant final label with its value, such as `quantile="0.5"`; empty
    ///   for none
    LineTemplate(String name, List<String> labels, String constantLabel) {
        pieces = new byte[labels.size() + 1][];
        var text = new StringBuilder(name);
        for (int i = 0; i < labels.size(); i++) {
            String label = labels.get(i);
            if (label.equals(JOINED)) {
                text.append(':');
            } else {
                text.append(i == 0 ? "{" : "\",").append(label).append("=\"");
            }
            pieces[i] = drain(text);
        }
        if (!labels.isEmpty()) {
            text.append('"');
        }
        if (!constantLabel.isEmpty()) {
            text.append(labels.isEmpty() ? '{' : ',').append(constantLabel);
        }
        if (!labels.isEmpty() || !constantLabel.isEmpty()) {
            text.append('}');
        }
        pieces[labels.size()] = drain(text.append(' '));
    }

    private static byte[] drain(StringBuilder text) {
        byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        text.setLength(0);
        return bytes;
    }

    void write(TextWriter out, long number, String... values) {
        begin(out, values);
        out.number(number);
        out.newLine();
    }

    void write(TextWriter out, double number, String... values) {
        begin(out, values);
        out.number(number);
        out.newLine();
    }

    /// Writes a line with exactly two labels, topic and partition.
    ///
    /// @param topic from [TextWriter#labelBytes]
    void writePartition(TextWriter out, long number, byte[] topic, int partition) {
        out.bytes(pieces[0]);
        out.bytes(topic);
        out.bytes(pieces[1]);
        out.number(partition);
        out.bytes(pieces[2]);
        out.number(number);
        out.newLine();
    }

    private void begin(TextWriter out, String... values) {
        for (int i = 0; i < pieces.length - 1; i++) {
            out.bytes(pieces[i]);
            out.label(values[i]);
        }
        out.bytes(pieces[pieces.length - 1]);
    }
}
