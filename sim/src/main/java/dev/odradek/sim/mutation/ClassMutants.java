package dev.odradek.sim.mutation;

import java.lang.classfile.ClassModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lists the mutants of a class. It leaves out static initializers, which do not run again when a
/// mutant is planted, and the code that the compiler adds.
final class ClassMutants {
    private static final Pattern LAMBDA = Pattern.compile("lambda\\$(.+)\\$\\d+");

    private final String type;
    private final Predicate<String> isExcluded;
    private final List<Mutant> mutants = new ArrayList<>();
    // Arguments of ignored calls, such as the suppliers of log messages.
    private final Set<String> ignoredLambdas = new HashSet<>();

    private ClassMutants(String type, Predicate<String> isExcluded) {
        this.type = type;
        this.isExcluded = isExcluded;
    }

    /// @param isExcluded selects methods by `package.Class.method`. Neither their code nor their
    ///   calls are mutated, nor the conditions and lambdas that only feed those calls.
    static List<Mutant> of(ClassModel model, Predicate<String> isExcluded) {
        var found =
                new ClassMutants(model.thisClass().asInternalName().replace('/', '.'), isExcluded);
        model.methods().stream().filter(found::isMutable).forEach(found::read);
        return found.mutants.stream()
                .filter(mutant -> !found.ignoredLambdas.contains(mutant.method()))
                .toList();
    }

    private boolean isMutable(MethodModel method) {
        String name = method.methodName().stringValue();
        Matcher lambda = LAMBDA.matcher(name);
        if (lambda.matches()) {
            name = lambda.group(1);
        } else if (method.flags().has(AccessFlag.SYNTHETIC)) {
            return false;
        }
        return method.code().isPresent()
                && !name.equals("<clinit>")
                && !name.equals("static")
                && !isExcluded.test(type + "." + name);
    }

    private void read(MethodModel method) {
        var code = new MethodCode(method.code().orElseThrow());
        var ignored = new IgnoredCalls(code, isExcluded);
        for (int index = 0; index < code.size(); index++) {
            Instruction instruction = code.at(index);
            if (instruction instanceof InvokeDynamicInstruction call && ignored.consumes(index)) {
                ignoreLambda(call);
            }
            for (Operator operator : Operator.values()) {
                if (operator.appliesTo(instruction)
                        && !ignored.contains(index)
                        && !code.isGenerated(index)) {
                    mutants.add(
                            new Mutant(
                                    type,
                                    method.methodName().stringValue(),
                                    method.methodType().stringValue(),
                                    index,
                                    operator,
                                    code.line(index),
                                    operator.detail(instruction)));
                }
            }
        }
    }

    private void ignoreLambda(InvokeDynamicInstruction call) {
        for (var argument : call.bootstrapArgs()) {
            if (argument instanceof DirectMethodHandleDesc body
                    && LAMBDA.matcher(body.methodName()).matches()) {
                ignoredLambdas.add(body.methodName());
            }
        }
    }
}
