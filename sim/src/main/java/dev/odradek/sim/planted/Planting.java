package dev.odradek.sim.planted;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A [PlantedBug] in the loaded classes of this JVM, until it is removed.
///
/// The classes are redefined in place, so the compiled code of all other classes survives from bug
/// to bug. The JVM must have this class as its agent: see [PlantingJvm].
public final class Planting implements AutoCloseable {
    private static volatile @Nullable Instrumentation instrumentation;

    private final Map<Class<?>, byte[]> originals = new LinkedHashMap<>();

    private Planting() {}

    /// Called by the JVM before `main`.
    public static void premain(String arguments, Instrumentation given) {
        instrumentation = given;
    }

    /// @throws InvalidEditException if an edit does not fit the code
    static Planting plant(PlantedBug bug) {
        return plant(bug.edits());
    }

    /// Applies edits that are not those of a [PlantedBug].
    ///
    /// @throws InvalidEditException if an edit does not fit the code
    public static Planting plant(List<? extends ClassEdit> edits) {
        Map<Class<?>, byte[]> edited = editedClasses(edits);
        var planting = new Planting();
        edited.keySet().forEach(type -> planting.originals.put(type, classFile(type)));
        redefine(edited);
        return planting;
    }

    /// The class files with the bug in them. Needs no agent.
    ///
    /// @throws InvalidEditException if an edit does not fit the code
    static Map<Class<?>, byte[]> editedClasses(PlantedBug bug) {
        return editedClasses(bug.edits());
    }

    /// The class files with the edits in them. Needs no agent.
    ///
    /// @throws InvalidEditException if an edit does not fit the code
    public static Map<Class<?>, byte[]> editedClasses(List<? extends ClassEdit> edits) {
        Map<Class<?>, byte[]> edited = new LinkedHashMap<>();
        for (ClassEdit edit : edits) {
            Class<?> type = edit.target();
            edited.put(type, edit.applyTo(edited.computeIfAbsent(type, Planting::classFile)));
        }
        return edited;
    }

    /// Restores the original classes. Further calls have no effect.
    void remove() {
        redefine(originals);
        originals.clear();
    }

    @Override
    public void close() {
        remove();
    }

    private static byte[] classFile(Class<?> type) {
        String file = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream in = requireNonNull(type.getResourceAsStream(file), file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read " + file, e);
        }
    }

    private static void redefine(Map<Class<?>, byte[]> classes) {
        try {
            requireNonNull(instrumentation, "This JVM was started without the planting agent")
                    .redefineClasses(
                            classes.entrySet().stream()
                                    .map(each ->
                                            new ClassDefinition(each.getKey(), each.getValue()))
                                    .toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException e) {
            throw new IllegalStateException("Could not redefine " + classes.keySet(), e);
        }
    }
}
