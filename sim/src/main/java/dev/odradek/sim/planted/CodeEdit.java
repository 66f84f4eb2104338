package dev.odradek.sim.planted;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;

/// A bytecode change to one method that plants a bug. Editing bytecode keeps switches for bugs out
/// of the production code.
///
/// @param type the class, relative to `dev.odradek`
/// @param method the method name; lambdas in the method count as part of it
/// @param member the called method or the accessed field
/// @param owner the qualified class of `member`, or empty for any class
/// @param instead a static method that takes the receiver and the arguments, as
///   `package.Class#method` relative to `dev.odradek`; or empty to substitute 0, false or null
public record CodeEdit(
        Kind kind, String type, String method, String member, String owner, String instead)
        implements ClassEdit {
    private static final String ROOT = "dev.odradek.";

    /// The kind of instruction that is replaced.
    public enum Kind {
        CALL,
        LOAD,
        STORE
    }

    public static CodeEdit dropCall(String type, String method, String callee) {
        return dropCall(type, method, callee, "");
    }

    public static CodeEdit dropCall(String type, String method, String callee, String owner) {
        return new CodeEdit(Kind.CALL, type, method, callee, owner, "");
    }

    public static CodeEdit replaceCall(String type, String method, String callee, String instead) {
        return new CodeEdit(Kind.CALL, type, method, callee, "", instead);
    }

    public static CodeEdit dropStore(String type, String method, String field) {
        return new CodeEdit(Kind.STORE, type, method, field, "", "");
    }

    /// Reads the field as 0, false or null.
    public static CodeEdit dropLoad(String type, String method, String field) {
        return new CodeEdit(Kind.LOAD, type, method, field, "", "");
    }

    /// Returns the class to edit.
    ///
    /// @throws InvalidEditException if it does not exist
    @Override
    public Class<?> target() {
        return load(type);
    }

    /// Returns the class file with this edit applied.
    ///
    /// @throws InvalidEditException if nothing matches, or the result would not link
    @Override
    public byte[] applyTo(byte[] bytes) {
        var editor = new Editor();
        ClassFile classFile = ClassFile.of();
        byte[] edited =
                classFile.transformClass(
                        classFile.parse(bytes),
                        ClassTransform.transformingMethodBodies(this::isIn, editor::take));
        if (editor.count == 0) {
            throw new InvalidEditException(this, "found no " + kind + " of " + member);
        }
        List<VerifyError> errors = classFile.verify(edited);
        if (!errors.isEmpty()) {
            throw new InvalidEditException(this, "it causes " + errors.getFirst());
        }
        return edited;
    }

    private Class<?> load(String name) {
        try {
            return Class.forName(ROOT + name, false, CodeEdit.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new InvalidEditException(this, "there is no class " + ROOT + name);
        }
    }

    /// Resolves the method eagerly. At run time, production code could catch the [LinkageError] and
    /// then violate an invariant for the wrong reason.
    private void callInstead(CodeBuilder builder, MethodTypeDesc signature) {
        int separator = instead.indexOf('#');
        Class<?> holder = load(instead.substring(0, separator));
        String name = instead.substring(separator + 1);
        MethodType methodType =
                MethodType.fromMethodDescriptorString(
                        signature.descriptorString(), holder.getClassLoader());
        try {
            MethodHandles.privateLookupIn(target(), MethodHandles.lookup())
                    .findStatic(holder, name, methodType);
        } catch (NoSuchMethodException | IllegalAccessException e) {
            throw new InvalidEditException(
                    this, "there is no accessible static method " + instead + methodType);
        }
        builder.invokestatic(ClassDesc.of(holder.getName()), name, signature);
    }

    private boolean isIn(MethodModel code) {
        String name = code.methodName().stringValue();
        return name.equals(method) || name.startsWith("lambda$" + method + "$");
    }

    private boolean matches(InvokeInstruction call) {
        return kind == Kind.CALL
                && call.name().equalsString(member)
                && (owner.isEmpty()
                        || call.owner().asInternalName().equals(owner.replace('.', '/')));
    }

    private boolean matches(FieldInstruction field) {
        Opcode wanted =
                switch (kind) {
                    case CALL -> null;
                    case LOAD -> Opcode.GETFIELD;
                    case STORE -> Opcode.PUTFIELD;
                };
        return field.opcode() == wanted && field.name().equalsString(member);
    }

    private final class Editor {
        private int count;

        void take(CodeBuilder builder, CodeElement element) {
            switch (element) {
                case InvokeInstruction call when matches(call) -> replace(builder, call);
                case FieldInstruction field when matches(field) -> replace(builder, field);
                default -> builder.with(element);
            }
        }

        private void replace(CodeBuilder builder, InvokeInstruction call) {
            count++;
            MethodTypeDesc type = call.typeSymbol();
            boolean isStatic = call.opcode() == Opcode.INVOKESTATIC;
            if (!instead.isEmpty()) {
                MethodTypeDesc withReceiver =
                        isStatic ? type : type.insertParameterTypes(0, call.owner().asSymbol());
                callInstead(builder, withReceiver);
                return;
            }
            List<ClassDesc> parameters = type.parameterList();
            for (ClassDesc parameter : parameters.reversed()) {
                pop(builder, parameter);
            }
            if (!isStatic) {
                builder.pop();
            }
            pushDefault(builder, type.returnType());
        }

        private void replace(CodeBuilder builder, FieldInstruction field) {
            count++;
            if (kind == Kind.STORE) {
                pop(builder, field.typeSymbol());
                builder.pop();
            } else {
                builder.pop();
                pushDefault(builder, field.typeSymbol());
            }
        }

        private static void pushDefault(CodeBuilder builder, ClassDesc type) {
            switch (TypeKind.from(type)) {
                case VOID -> {}
                case LONG -> builder.lconst_0();
                case FLOAT -> builder.fconst_0();
                case DOUBLE -> builder.dconst_0();
                case REFERENCE -> builder.aconst_null();
                case BOOLEAN, BYTE, CHAR, SHORT, INT -> builder.iconst_0();
            }
        }

        private static void pop(CodeBuilder builder, ClassDesc type) {
            if (TypeKind.from(type).slotSize() == 2) {
                builder.pop2();
            } else {
                builder.pop();
            }
        }
    }
}
