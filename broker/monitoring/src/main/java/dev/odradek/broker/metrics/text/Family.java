package dev.odradek.broker.metrics.text;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// All series of one name, which the format wants together: their lines come between the creation
/// of this family and of the next. Without a line there is no heading either.
final class Family {
    private final TextWriter out;
    private final byte[] heading;
    private final Line line;
    private boolean begun;

    /// @param help for people
    /// @param labels in the order in which the values come
    Family(TextWriter out, String name, SeriesType type, String help, String... labels) {
        this.out = out;
        this.heading = heading(name, type, help);
        this.line = new Line(name, List.of(labels), "");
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

    /// @param lines of one partition at least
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
