package dev.odradek.compat.scale;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A Java agent that counts the acquisitions of each reentrant lock, and of each monitor in the
/// code of Odradek and Netty. JFR sees only the waits, which are rare on a machine with few
/// processors.
public final class LockCountAgent implements ClassFileTransformer {
    private static final List<Class<?>> LOCKS =
            List.of(
                    ReentrantLock.class,
                    ReentrantReadWriteLock.ReadLock.class,
                    ReentrantReadWriteLock.WriteLock.class);
    private static final Set<String> LOCKING = Set.of("lock", "tryLock", "lockInterruptibly");

    /// The acquisition whose stack is reported. Most locks never reach it.
    private static final int SAMPLED_ACQUISITION = 100;

    /// By identity hash code, whose rare collisions only overstate a count.
    private static final Map<Integer, Count> counts = new ConcurrentHashMap<>();

    private static final class Count {
        private final AtomicLong acquisitions = new AtomicLong();
        private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
        private volatile StackTraceElement[] stack = {};
    }

    private LockCountAgent() {}

    /// Called by the JVM before `main`.
    public static void premain(String arguments, Instrumentation jvm)
            throws UnmodifiableClassException {
        // Loading the classes of the counter takes locks.
        onAcquire(jvm);
        jvm.addTransformer(new LockCountAgent(), true);
        jvm.retransformClasses(LOCKS.toArray(Class<?>[]::new));
    }

    /// Called by the JVM when the agent is loaded again. Writes a line per lock, and starts over.
    public static void agentmain(String file) throws IOException {
        var lines = new ArrayList<String>();
        for (Count count : counts.values()) {
            var line = new StringBuilder(count.acquisitions + " " + count.threads.size() + " ");
            for (StackTraceElement frame : count.stack) {
                line.append(frame.getFileName())
                        .append(':')
                        .append(frame.getLineNumber())
                        .append(' ');
            }
            lines.add(line.toString());
        }
        Files.write(Path.of(file), lines);
        counts.clear();
    }

    /// Called by the transformed code.
    public static void onAcquire(Object lock) {
        Count count = counts.computeIfAbsent(System.identityHashCode(lock), _ -> new Count());
        count.threads.add(Thread.currentThread());
        if (count.acquisitions.incrementAndGet() == SAMPLED_ACQUISITION) {
            count.stack = new Throwable().getStackTrace();
        }
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            String name,
            @Nullable Class<?> loaded,
            ProtectionDomain domain,
            byte[] bytes) {
        boolean isLock = loaded != null && LOCKS.contains(loaded);
        if (!isLock
                && (loader == null
                        || !(name.startsWith("dev/odradek/") || name.startsWith("io/netty/")))) {
            return null;
        }
        var hierarchy =
                ClassHierarchyResolver.ofResourceParsing(
                        loader == null ? ClassLoader.getSystemClassLoader() : loader);
        ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
        ClassModel model = files.parse(bytes);
        Predicate<MethodModel> locks =
                method -> locksOnEntry(method, isLock) || entersMonitor(method);
        if (model.methods().stream().noneMatch(locks)) {
            return null;
        }
        return files.transformClass(
                model,
                (type, element) -> {
                    if (element instanceof MethodModel method && locks.test(method)) {
                        var counting = new Counting(model.thisClass().asSymbol(), method, isLock);
                        type.transformMethod(method, MethodTransform.transformingCode(counting));
                    } else {
                        type.with(element);
                    }
                });
    }

    private static boolean locksOnEntry(MethodModel method, boolean isLock) {
        return method.flags().has(AccessFlag.SYNCHRONIZED)
                || (isLock && LOCKING.contains(method.methodName().stringValue()));
    }

    private static boolean entersMonitor(MethodModel method) {
        return method.code().stream()
                .flatMap(CodeModel::elementStream)
                .anyMatch(LockCountAgent::isMonitorEnter);
    }

    private static boolean isMonitorEnter(CodeElement element) {
        return element instanceof Instruction each && each.opcode() == Opcode.MONITORENTER;
    }

    private record Counting(ClassDesc owner, MethodModel method, boolean isLock)
            implements CodeTransform {
        @Override
        public void atStart(CodeBuilder code) {
            if (locksOnEntry(method, isLock)) {
                count(method.flags().has(AccessFlag.STATIC) ? code.ldc(owner) : code.aload(0));
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (isMonitorEnter(element)) {
                count(code.dup());
            }
            code.with(element);
        }

        private static void count(CodeBuilder code) {
            code.invokestatic(
                    ClassDesc.of(LockCountAgent.class.getName()),
                    "onAcquire",
                    MethodTypeDesc.of(CD_void, CD_Object));
        }
    }
}
