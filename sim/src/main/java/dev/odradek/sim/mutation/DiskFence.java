package dev.odradek.sim.mutation;

import static java.lang.constant.ConstantDescs.CD_void;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.sim.planted.ClassEdit;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Keeps a mutant from changing files outside the JVM's temporary directory. The product reaches
/// files only through [RealDisk], so this edit makes its methods check their paths.
public final class DiskFence implements ClassEdit {
    private static final ClassDesc PATH = ClassDesc.of(Path.class.getName());
    private static final Path TEMPORARY =
            Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath().normalize();

    /// The product also calls these for the ancestors of its directories.
    private static final Set<String> HARMLESS =
            Set.of("exists", "isDirectory", "isSymbolicLink", "syncDirectory", "device");

    /// Called by the edited code.
    public static void check(Path path) {
        if (!path.toAbsolutePath().normalize().startsWith(TEMPORARY)) {
            throw new IllegalStateException(path + " is outside the temporary directory");
        }
    }

    @Override
    public Class<?> target() {
        return RealDisk.class;
    }

    @Override
    public byte[] applyTo(byte[] bytes) {
        ClassFile classFile = ClassFile.of();
        return classFile.transformClass(
                classFile.parse(bytes),
                (type, element) -> {
                    if (element instanceof MethodModel method && isFenced(method)) {
                        var checks = new PathChecks(method.methodTypeSymbol().parameterList());
                        type.transformMethod(method, MethodTransform.transformingCode(checks));
                    } else {
                        type.with(element);
                    }
                });
    }

    private static boolean isFenced(MethodModel method) {
        return method.flags().has(AccessFlag.PUBLIC)
                && !HARMLESS.contains(method.methodName().stringValue());
    }

    private record PathChecks(List<ClassDesc> parameters) implements CodeTransform {
        @Override
        public void atStart(CodeBuilder code) {
            for (int i = 0; i < parameters.size(); i++) {
                if (parameters.get(i).equals(PATH)) {
                    code.aload(code.parameterSlot(i))
                            .invokestatic(
                                    ClassDesc.of(DiskFence.class.getName()),
                                    "check",
                                    MethodTypeDesc.of(CD_void, PATH));
                }
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
        }
    }
}
