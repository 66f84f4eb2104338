package dev.odradek.sim.mutation;

import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Finds the calls in a method that are not mutated, such as those of a logger, and the conditions
/// that only feed them. It assumes that a call whose result is used has no other effect.
final class IgnoredCalls {
    private final MethodCode code;
    private final BitSet ignored = new BitSet();

    /// @param isIgnored selects calls by `package.Class.method`
    IgnoredCalls(MethodCode code, Predicate<String> isIgnored) {
        this.code = code;
        // Backward, because a condition can feed a later one.
        for (int index = code.size() - 1; index >= 0; index--) {
            Instruction instruction = code.at(index);
            if (MethodCode.isVoidCall(instruction)) {
                ignored.set(index, isIgnored.test(nameOf((InvokeInstruction) instruction)));
            } else if (instruction instanceof BranchInstruction) {
                ignored.set(index, decidesNothingElse(index));
            }
        }
    }

    /// Whether an instruction is such a call or such a condition.
    boolean contains(int index) {
        return ignored.get(index);
    }

    /// Whether the value of an instruction is part of an argument of an ignored call.
    boolean consumes(int index) {
        return reachable(index, this::endsStatement).stream()
                .filter(this::endsStatement)
                .allMatch(ignored::get);
    }

    private boolean decidesNothingElse(int jump) {
        List<Integer> branches = code.successors(jump);
        if (branches.size() == 1) {
            return false;
        }
        IntPredicate isLast = index -> index == jump || hasEffect(index);
        BitSet onOneBranch = reachable(branches.getFirst(), isLast);
        onOneBranch.xor(reachable(branches.getLast(), isLast));
        return onOneBranch.stream().noneMatch(isLast)
                && (onOneBranch.intersects(ignored) || consumes(jump));
    }

    /// Follows all paths from `start`, each up to and including its first `isLast` instruction.
    private BitSet reachable(int start, IntPredicate isLast) {
        var found = new BitSet();
        visit(start, isLast, found);
        return found;
    }

    private void visit(int index, IntPredicate isLast, BitSet found) {
        if (!found.get(index)) {
            found.set(index);
            if (!isLast.test(index)) {
                code.successors(index).forEach(next -> visit(next, isLast, found));
            }
        }
    }

    private boolean hasEffect(int index) {
        return endsStatement(index) && !ignored.get(index);
    }

    private boolean endsStatement(int index) {
        Instruction instruction = code.at(index);
        Opcode opcode = instruction.opcode();
        return switch (opcode.kind()) {
            case STORE, INCREMENT, RETURN, THROW_EXCEPTION, MONITOR, TABLE_SWITCH, LOOKUP_SWITCH ->
                    true;
            case ARRAY_STORE -> !fillsVarargs(index);
            case FIELD_ACCESS -> opcode == Opcode.PUTFIELD || opcode == Opcode.PUTSTATIC;
            case STACK -> opcode == Opcode.POP || opcode == Opcode.POP2;
            default -> MethodCode.isVoidCall(instruction);
        };
    }

    /// The next instruction either prepares the next element, or passes the array on.
    private boolean fillsVarargs(int store) {
        Instruction next = code.at(store + 1);
        return next.opcode() == Opcode.DUP
                || (next instanceof InvokeInstruction call
                        && call.typeSymbol().parameterCount() > 0);
    }

    private static String nameOf(InvokeInstruction call) {
        return call.owner().asInternalName().replace('/', '.') + "." + call.name().stringValue();
    }
}
