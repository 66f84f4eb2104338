package dev.odradek.sim.mutation;

import dev.odradek.sim.planted.ClassEdit;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// Plants a mutant, or its probe.
///
/// @param replacement writes the code that replaces the mutant's instruction
record MutantEdit(Mutant mutant, BiConsumer<CodeBuilder, Instruction> replacement)
        implements ClassEdit {

    static MutantEdit of(Mutant mutant) {
        return new MutantEdit(mutant, mutant.operator()::mutate);
    }

    /// Returns the probes of a sample, numbered from 1, in the order in which to apply them.
    static List<MutantEdit> probes(List<Mutant> sample) {
        // A probe shifts the later instructions. It also takes its own instruction's index, so if
        // an instruction has two, the one that reads the operands must be applied first.
        Comparator<Mutant> order =
                Comparator.comparingInt(Mutant::index).thenComparing(Mutant::operator).reversed();
        return IntStream.rangeClosed(1, sample.size())
                .mapToObj(number -> probe(sample.get(number - 1), number))
                .sorted(Comparator.comparing(MutantEdit::mutant, order))
                .toList();
    }

    private static MutantEdit probe(Mutant mutant, int number) {
        return new MutantEdit(
                mutant, (code, instruction) -> mutant.operator().probe(code, instruction, number));
    }

    @Override
    public Class<?> target() {
        try {
            return Class.forName(mutant.type(), false, MutantEdit.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("The class path lacks the class of " + mutant, e);
        }
    }

    @Override
    public byte[] applyTo(byte[] bytes) {
        ClassFile classFile = ClassFile.of();
        return classFile.transformClass(
                classFile.parse(bytes),
                ClassTransform.transformingMethodBodies(
                        this::isIn, CodeTransform.ofStateful(Editor::new)));
    }

    private boolean isIn(MethodModel method) {
        return method.methodName().equalsString(mutant.method())
                && method.methodType().equalsString(mutant.descriptor());
    }

    private final class Editor implements CodeTransform {
        private int index;

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof Instruction instruction && index++ == mutant.index()) {
                replacement.accept(code, instruction);
            } else {
                code.with(element);
            }
        }
    }
}
