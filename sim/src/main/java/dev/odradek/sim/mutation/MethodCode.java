package dev.odradek.sim.mutation;

import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.util.Objects.requireNonNull;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LocalVariable;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The instructions of a method by index, and which of them the compiler has added. The class file
/// must have debugging information, as Maven's do.
final class MethodCode {
    private final List<Instruction> instructions = new ArrayList<>();
    private final List<Integer> lines = new ArrayList<>();
    private final Map<Label, Integer> labels = new HashMap<>();
    private final List<LocalVariable> variables = new ArrayList<>();
    private final List<ExceptionCatch> handlers = new ArrayList<>();

    MethodCode(CodeModel code) {
        int line = 0;
        for (CodeElement element : code) {
            switch (element) {
                case LineNumber number -> line = number.line();
                case LabelTarget target -> labels.put(target.label(), size());
                case LocalVariable variable -> variables.add(variable);
                case ExceptionCatch handler -> handlers.add(handler);
                case Instruction instruction -> {
                    instructions.add(instruction);
                    lines.add(line);
                }
                default -> {}
            }
        }
    }

    static boolean isVoidCall(Instruction instruction) {
        return instruction instanceof InvokeInstruction call
                && call.typeSymbol().returnType().equals(CD_void)
                && !call.name().equalsString(INIT_NAME);
    }

    int size() {
        return instructions.size();
    }

    Instruction at(int index) {
        return instructions.get(index);
    }

    int line(int index) {
        return lines.get(index);
    }

    /// Returns the instructions that may follow one that is not a switch, a return or a throw.
    List<Integer> successors(int index) {
        if (!(at(index) instanceof BranchInstruction jump)) {
            return List.of(index + 1);
        }
        int target = indexOf(jump.target());
        return jump.opcode() == Opcode.GOTO ? List.of(target) : List.of(index + 1, target);
    }

    /// Whether an instruction has no counterpart in the source, or is a copy of one that has.
    boolean isGenerated(int index) {
        return isGeneratedJump(index)
                || handlers.stream().anyMatch(handler -> isInGeneratedHandler(handler, index));
    }

    private boolean isGeneratedJump(int index) {
        if (!(at(index) instanceof BranchInstruction) || index == 0) {
            return false;
        }
        // The constant is that of a record pattern with a primitive component. The others belong
        // to loops over an array, loops over an iterator, and switches over strings.
        return (at(index - 1).opcode() == Opcode.ICONST_1 && at(index).opcode() == Opcode.IFEQ)
                || loadsTemporary(index - 1)
                || (calls(index - 1, "hasNext") && loadsTemporary(index - 2))
                || (calls(index - 1, "equals") && loadsTemporary(index - 3));
    }

    /// The handlers of `finally` and of try-with-resources keep the exception in a temporary
    /// variable, repeat the cleanup, and throw the exception again.
    private boolean isInGeneratedHandler(ExceptionCatch handler, int index) {
        int start = indexOf(handler.handler());
        if (index < start || !(at(start) instanceof StoreInstruction exception)) {
            return false;
        }
        int end = start + 1;
        while (end < size() && !rethrows(end, exception.slot())) {
            end++;
        }
        return index < end
                && end < size()
                && (handler.catchType().isEmpty() || closesResource(start, end));
    }

    private boolean rethrows(int index, int slot) {
        return at(index).opcode() == Opcode.ATHROW
                && at(index - 1) instanceof LoadInstruction load
                && load.slot() == slot;
    }

    private boolean closesResource(int start, int end) {
        return loadsTemporary(end - 1)
                && IntStream.range(start, end).anyMatch(index -> calls(index, "addSuppressed"));
    }

    private boolean calls(int index, String method) {
        return at(index) instanceof InvokeInstruction call && call.name().equalsString(method);
    }

    private boolean loadsTemporary(int index) {
        return index >= 0
                && at(index) instanceof LoadInstruction load
                && variables.stream()
                        .noneMatch(variable ->
                                variable.slot() == load.slot()
                                        && indexOf(variable.startScope()) <= index
                                        && index < indexOf(variable.endScope()));
    }

    private int indexOf(Label label) {
        return requireNonNull(labels.get(label));
    }
}
