package dev.odradek.sim.mutation;

import java.util.Locale;

/// A change to one instruction of the product.
///
/// @param type the qualified name of the class
/// @param descriptor the method's parameter and return types, as in a class file
/// @param index the position among the method's instructions
/// @param line the line in the source file
/// @param detail describes the instruction
public record Mutant(
        String type,
        String method,
        String descriptor,
        int index,
        Operator operator,
        int line,
        String detail) {

    /// Identifies this mutant for as long as its method does not change.
    String key() {
        return type + " " + method + " " + descriptor + " " + index + " " + operator;
    }

    /// Returns one line without tabs, for [#decode].
    String encode() {
        return key() + " " + line + " " + detail;
    }

    static Mutant decode(String text) {
        String[] fields = text.split(" ", 7);
        return new Mutant(
                fields[0],
                fields[1],
                fields[2],
                Integer.parseInt(fields[3]),
                Operator.valueOf(fields[4]),
                Integer.parseInt(fields[5]),
                fields[6]);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s.%s:%d %s %s",
                type.substring(type.lastIndexOf('.') + 1),
                method,
                line,
                operator.name().toLowerCase(Locale.ROOT),
                detail);
    }
}
