package dev.odradek.sim.mutation;

import static java.lang.classfile.Opcode.IFEQ;
import static java.lang.classfile.Opcode.IFGE;
import static java.lang.classfile.Opcode.IFGT;
import static java.lang.classfile.Opcode.IFLE;
import static java.lang.classfile.Opcode.IFLT;
import static java.lang.classfile.Opcode.IFNE;
import static java.lang.classfile.Opcode.IFNONNULL;
import static java.lang.classfile.Opcode.IFNULL;
import static java.lang.classfile.Opcode.IF_ACMPEQ;
import static java.lang.classfile.Opcode.IF_ACMPNE;
import static java.lang.classfile.Opcode.IF_ICMPEQ;
import static java.lang.classfile.Opcode.IF_ICMPGE;
import static java.lang.classfile.Opcode.IF_ICMPGT;
import static java.lang.classfile.Opcode.IF_ICMPLE;
import static java.lang.classfile.Opcode.IF_ICMPLT;
import static java.lang.classfile.Opcode.IF_ICMPNE;
import static java.util.Objects.requireNonNull;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/// A kind of change to one instruction.
public enum Operator {
    /// Negates a condition.
    NEGATE(
            swaps(
                    Map.of(
                            IFEQ, IFNE,
                            IFLT, IFGE,
                            IFGT, IFLE,
                            IF_ICMPEQ, IF_ICMPNE,
                            IF_ICMPLT, IF_ICMPGE,
                            IF_ICMPGT, IF_ICMPLE,
                            IF_ACMPEQ, IF_ACMPNE,
                            IFNULL, IFNONNULL))),
    /// Swaps `<` with `<=`, or `>` with `>=`.
    BOUNDARY(swaps(Map.of(IFLT, IFLE, IFGT, IFGE, IF_ICMPLT, IF_ICMPLE, IF_ICMPGT, IF_ICMPGE))),
    /// Drops a call that returns nothing. Its arguments are still evaluated.
    DROP(Map.of());

    private final Map<Opcode, Opcode> jumps;

    Operator(Map<Opcode, Opcode> jumps) {
        this.jumps = jumps;
    }

    boolean appliesTo(Instruction instruction) {
        return this == DROP
                ? MethodCode.isVoidCall(instruction)
                : jumps.containsKey(instruction.opcode());
    }

    /// Names the called method, or the jump. A jump usually tests the opposite of the source's
    /// condition, because it skips the body.
    String detail(Instruction instruction) {
        if (instruction instanceof InvokeInstruction call) {
            return call.owner().asSymbol().displayName() + "." + call.name().stringValue();
        }
        return (instruction.opcode() + " to " + jumps.get(instruction.opcode()))
                .toLowerCase(Locale.ROOT);
    }

    /// Writes the replacement of an instruction to which this operator applies.
    void mutate(CodeBuilder code, Instruction instruction) {
        if (instruction instanceof BranchInstruction jump) {
            code.branch(requireNonNull(jumps.get(jump.opcode())), jump.target());
            return;
        }
        var call = (InvokeInstruction) instruction;
        for (ClassDesc parameter : call.typeSymbol().parameterList().reversed()) {
            if (TypeKind.from(parameter).slotSize() == 2) {
                code.pop2();
            } else {
                code.pop();
            }
        }
        if (call.opcode() != Opcode.INVOKESTATIC) {
            code.pop();
        }
    }

    /// Writes the instruction, after a probe that is hit whenever its replacement would behave
    /// differently.
    void probe(CodeBuilder code, Instruction instruction, int number) {
        if (this == BOUNDARY) {
            switch (instruction.opcode()) {
                case IFLT, IFLE, IFGT, IFGE -> code.dup().iconst_0();
                default -> code.dup2();
            }
            Probes.writeHitIfEqual(code, number);
        } else {
            Probes.writeHit(code, number);
        }
        code.with(instruction);
    }

    private static Map<Opcode, Opcode> swaps(Map<Opcode, Opcode> pairs) {
        Map<Opcode, Opcode> both = new EnumMap<>(pairs);
        pairs.forEach((one, other) -> both.put(other, one));
        return both;
    }
}
