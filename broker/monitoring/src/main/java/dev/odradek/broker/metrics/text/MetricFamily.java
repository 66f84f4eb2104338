package dev.odradek.broker.metrics.text;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// A metric family: all series with one name, which the format requires to be contiguous. Its lines
/// must be added before the next family is created. The header is written only if there is at least
/// one line.
final class MetricFamily {
    private final TextWriter out;
    private final byte[] heading;
    private final LineTemplate line;
    private boolean begun;

    /// @param help the HELP text
    /// @param labels the label names, in the order in which their values are passed
    MetricFamily(TextWriter out, String name, SeriesType type, String help, String... labels) {
        this.out = out;
        this.heading = heading(name, type, help);
        this.line = new LineTemplate(name, List.of(labels), "");
    }

    static byte[] heading(String name, SeriesType type, String help) {
        String escaped = help.replace("\\", "\\\\").replace("\n", "\\n");
        return ("# HELP " + name + " " + escaped + "\n# TYPE " + name + " " + type.word() + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    void add(long number, String... values) {
        begin();
        line.write(out, number, values);
    }

    void add(double number, String... values) {
        begin();
        line.write(out, number, values);
    }

    /// @param lines must contain at least one partition
    void addAll(PartitionLines lines, int column) {
        begin();
        lines.write(out, line, column);
    }

    private void begin() {
        if (!begun) {
            out.bytes(heading);
            begun = true;
        }
    }
}
