package dev.odradek.broker.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps a process that only rehearses a startup from running plug-ins with side effects.
///
/// A plug-in has side effects if its code, or the code of a library that it brings, refers to an
/// API that binds a port, writes a file, starts a process or connects to the cluster. The search
/// cannot follow reflection or native code.
public final class PluginGuard {
    /// Larger plug-ins are assumed to have side effects.
    private static final int CLASSES_MAX = 2_000;

    /// Matches internal class names, and members as `class#member`.
    private static final Pattern SIDE_EFFECT =
            Pattern.compile(
                    "java/net/(ServerSocket|DatagramSocket|MulticastSocket)"
                            + "|java/nio/channels/\\w*(ServerSocket|Datagram)Channel"
                            + "|javax/net/(ssl/SSL)?ServerSocketFactory"
                            + "|com/sun/net/httpserver/Https?Server"
                            + "|java/rmi/.*|javax/management/remote/JMXConnectorServerFactory"
                            + "|java/io/(FileOutputStream|FileWriter|RandomAccessFile)"
                            + "|java/io/Print(Stream|Writer)#<init>"
                            + "|java/io/File#(create|delete|mkdir|rename|set)\\w*"
                            + "|java/nio/channels/\\w*FileChannel#open"
                            + "|java/nio/file/Files#(write|create|delete|move|copy|set"
                            + "|newOutputStream|newBufferedWriter|newByteChannel)\\w*"
                            + "|java/util/logging/FileHandler"
                            + "|java/lang/ProcessBuilder|java/lang/Runtime#exec"
                            + "|com/yammer/metrics/reporting/CsvReporter"
                            + "|org/apache/kafka/common/utils/Utils#delete"
                            + "|org/apache/kafka/clients/(admin/Admin(Client)?"
                            + "|producer/KafkaProducer|consumer/Kafka(Share)?Consumer)");

    private static volatile boolean enabled;

    private PluginGuard() {}

    /// Thrown instead of running a plug-in with side effects.
    public static final class SkippedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private SkippedException(PluginClass pluginClass, String reason) {
            super(
                    pluginClass + " was loaded but not run, because it " + reason,
                    null,
                    false,
                    false);
        }
    }

    /// Guards all plug-ins that this process creates from now on.
    public static void enable() {
        enabled = true;
    }

    /// Whether this process only rehearses a startup.
    static boolean isEnabled() {
        return enabled;
    }

    /// Called before a plug-in is instantiated.
    ///
    /// @throws SkippedException if the guard is enabled and the class has side effects
    public static void beforeCreating(PluginClass pluginClass, Class<?> type) {
        String reason = enabled ? sideEffect(type) : null;
        if (reason != null) {
            throw new SkippedException(pluginClass, reason);
        }
    }

    /// Returns a phrase that describes a side effect of the class, or null if none is found.
    static @Nullable String sideEffect(Class<?> type) {
        String root = type.getName().replace('.', '/');
        Set<String> seen = new HashSet<>(Set.of(root));
        Deque<String> pending = new ArrayDeque<>(seen);
        for (int scanned = 0; !pending.isEmpty(); ) {
            String name = pending.remove();
            URL file = type.getResource("/" + name + ".class");
            if (file == null || (!name.equals(root) && isBundled(name, file))) {
                continue;
            }
            if (++scanned > CLASSES_MAX) {
                return "is too large to be searched for side effects";
            }
            try (InputStream in = file.openStream()) {
                ClassModel model = ClassFile.of().parse(in.readAllBytes());
                for (String used : references(model)) {
                    String owner = used.split("#", 2)[0];
                    if (SIDE_EFFECT.matcher(owner).matches()
                            || SIDE_EFFECT.matcher(used).matches()) {
                        return "uses "
                                + used.replace("#<init>", "").replace('/', '.').replace('#', '.');
                    }
                    if (seen.add(owner)) {
                        pending.add(owner);
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                return "could not be searched for side effects: " + e;
            }
        }
        return null;
    }

    /// Returns the interfaces of a class and the members that it uses. Other classes in its
    /// constant pool, such as the one that it is nested in, do not run because of it.
    private static List<String> references(ClassModel model) {
        List<String> references = new ArrayList<>();
        model.interfaces().forEach(each -> references.add(each.asInternalName()));
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member) {
                references.add(member.owner().asInternalName() + "#" + member.name().stringValue());
            }
        }
        return references;
    }

    /// Whether a class comes with the JDK, Odradek or Kafka. [#SIDE_EFFECT] lists the APIs of these
    /// classes that matter, so they are not searched.
    private static boolean isBundled(String name, URL file) {
        String kafka = System.getProperty(PluginLoader.KAFKA_PROPERTY);
        return file.getProtocol().equals("jrt")
                || name.startsWith("org/slf4j/")
                || (kafka != null && file.getPath().contains(Path.of(kafka).toUri().getRawPath()));
    }
}
