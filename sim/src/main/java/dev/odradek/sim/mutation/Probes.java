package dev.odradek.sim.mutation;

import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Records the mutants that would have changed the behavior of this JVM, by their numbers. Edited
/// code calls it from any thread. It takes no lock, which could change a simulation's schedule.
public final class Probes {
    static final int NUMBER_MAX = 20_000;

    private static final ClassDesc TYPE = ClassDesc.of(Probes.class.getName());
    private static final AtomicIntegerArray HITS = new AtomicIntegerArray(NUMBER_MAX + 1);

    private Probes() {}

    public static void hit(int number) {
        HITS.setRelease(number, 1);
    }

    public static void hitIfEqual(int left, int right, int number) {
        if (left == right) {
            hit(number);
        }
    }

    /// Returns the probes that were hit since the previous call.
    static Set<Integer> take() {
        Set<Integer> numbers = new TreeSet<>();
        for (int number = 0; number <= NUMBER_MAX; number++) {
            if (HITS.getAndSet(number, 0) != 0) {
                numbers.add(number);
            }
        }
        return numbers;
    }

    static void writeHit(CodeBuilder code, int number) {
        code.loadConstant(number).invokestatic(TYPE, "hit", MethodTypeDesc.of(CD_void, CD_int));
    }

    /// The call consumes two operands.
    static void writeHitIfEqual(CodeBuilder code, int number) {
        code.loadConstant(number)
                .invokestatic(
                        TYPE, "hitIfEqual", MethodTypeDesc.of(CD_void, CD_int, CD_int, CD_int));
    }
}
