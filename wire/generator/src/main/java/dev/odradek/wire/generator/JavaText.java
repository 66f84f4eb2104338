package dev.odradek.wire.generator;

/// Builds lines of Java source, indented by four spaces per open brace.
final class JavaText {

    private final StringBuilder text = new StringBuilder();
    private int depth;

    /// Adds a line; an empty line is not indented.
    JavaText line(String line) {
        if (!line.isEmpty()) {
            text.repeat("    ", depth).append(line);
        }
        text.append('\n');
        return this;
    }

    /// Adds a continuation of the previous line.
    JavaText continued(String line) {
        text.repeat("    ", depth + 2).append(line).append('\n');
        return this;
    }

    /// Adds `line {` and indents what follows.
    JavaText open(String line) {
        line(line + " {");
        depth++;
        return this;
    }

    /// Adds `} line {`.
    JavaText reopen(String line) {
        depth--;
        line("} " + line + " {");
        depth++;
        return this;
    }

    /// Adds the closing brace.
    JavaText close() {
        return closeWith("}");
    }

    /// Adds a closing brace with a suffix, such as `};`.
    JavaText closeWith(String brace) {
        depth--;
        return line(brace);
    }

    /// Whether the text contains the name as a whole word.
    boolean mentions(String name) {
        return java.util.regex.Pattern.compile("\\b" + name + "\\b").matcher(text).find();
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
