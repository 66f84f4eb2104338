package dev.odradek.sim.planted;

import dev.odradek.sim.NamedInvariant;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Field;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the invariants that nothing has shown to be able to fail.
///
/// It reads a module's compiled tests, so there is no list to maintain. Each [NamedInvariant] that
/// they declare or use needs a bug in one of their [PlantedBugSuite]s, or a call of
/// [NamedInvariant#assertViolatedBy].
final class InvariantCoverage {
    private static final String INVARIANT = internalName(NamedInvariant.class);
    private static final String SUITE = internalName(PlantedBugSuite.class);
    private static final String TYPE_SUFFIX = "Invariant";

    // By identity, because different simulations have invariants of the same name.
    private final Map<Object, String> constants = new IdentityHashMap<>();
    private final Set<Object> violated = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> gaps = new ArrayList<>();

    private InvariantCoverage() {}

    /// Returns one line for each gap in the classes that were compiled together with `test`.
    ///
    /// @param isIncluded selects the class files
    static List<String> gaps(Class<?> test, Predicate<Path> isIncluded)
            throws IOException, ReflectiveOperationException, URISyntaxException {
        var coverage = new InvariantCoverage();
        Path root = Path.of(test.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(isIncluded).toList()) {
                if (file.toString().endsWith(".class")) {
                    coverage.readClass(ClassFile.of().parse(file));
                }
            }
        }
        coverage.constants.forEach((invariant, constant) -> {
            if (!coverage.violated.contains(invariant)) {
                coverage.gaps.add(
                        constant + " needs a planted bug, or a test that calls assertViolatedBy");
            }
        });
        return coverage.gaps.stream().sorted().toList();
    }

    private void readClass(ClassModel type) throws ReflectiveOperationException {
        String name = type.thisClass().asSymbol().displayName();
        if (type.interfaces().stream().anyMatch(each -> each.name().equalsString(INVARIANT))
                && !(type.flags().has(AccessFlag.ENUM) && name.endsWith(TYPE_SUFFIX))) {
            gaps.add(name + " must be an enum whose name ends in " + TYPE_SUFFIX);
        }
        if (type.superclass().filter(each -> each.name().equalsString(SUITE)).isPresent()) {
            var constructor = load(type.thisClass()).getDeclaredConstructor();
            constructor.setAccessible(true);
            ((PlantedBugSuite) constructor.newInstance())
                    .bugs()
                    .forEach(bug -> violated.add(bug.invariant()));
        }
        for (MethodModel method : type.methods()) {
            if (method.code().isPresent()) {
                readCode(name, method.code().get());
            }
        }
    }

    private void readCode(String className, CodeModel code) throws ReflectiveOperationException {
        Object latest = null;
        boolean isJustCreated = false;
        for (CodeElement element : code) {
            if (!(element instanceof Instruction instruction)) {
                continue;
            }
            if (isJustCreated && instruction.opcode() != Opcode.PUTSTATIC) {
                gaps.add(className + " must assign each invariant to a static field");
            }
            isJustCreated = false;
            if (instruction instanceof InvokeInstruction call) {
                isJustCreated =
                        call.owner().name().equalsString(INVARIANT)
                                && call.name().equalsString("of");
                if (latest != null && call.name().equalsString("assertViolatedBy")) {
                    violated.add(latest);
                }
            } else if (instruction instanceof FieldInstruction access && mayBeInvariant(access)) {
                Field field = load(access.owner()).getDeclaredField(access.name().stringValue());
                field.setAccessible(true);
                if (field.get(null) instanceof NamedInvariant invariant) {
                    latest = invariant;
                    constants.put(
                            invariant,
                            access.owner().asSymbol().displayName() + "." + field.getName());
                }
            }
        }
    }

    private static boolean mayBeInvariant(FieldInstruction access) {
        return (access.opcode() == Opcode.GETSTATIC || access.opcode() == Opcode.PUTSTATIC)
                && access.typeSymbol().displayName().endsWith(TYPE_SUFFIX);
    }

    private static Class<?> load(ClassEntry type) throws ClassNotFoundException {
        return Class.forName(type.asInternalName().replace('/', '.'));
    }

    private static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}
