package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.CodeEdit;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The random schedules of consumer groups are worth their time: they find what is planted.
class PlantedGroupBugTest {
    private static final int SCHEDULES_MAX = 500;

    @ParameterizedTest
    @EnumSource
    void randomSchedulesFindIt(PlantedGroupBug bug) throws ReflectiveOperationException {
        var loader = new PlantedClassLoader(bug.edit());
        assertThat(loader.planted(bug.edit().className())).isNotEmpty();
        Class<?> schedule = loader.loadClass(bug.schedule().getName());
        Constructor<?> fromSeed = schedule.getDeclaredConstructor(long.class);
        Method run = schedule.getDeclaredMethod("run");
        fromSeed.setAccessible(true);
        run.setAccessible(true);
        String found = "";
        for (long seed = 1; !found.contains(bug.law() + ":") && seed <= SCHEDULES_MAX; seed++) {
            try {
                run.invoke(fromSeed.newInstance(seed));
            } catch (InvocationTargetException e) {
                found = String.valueOf(e.getCause());
            }
        }
        assertThat(found).as("what was found of %s", bug).contains(bug.law() + ":");
    }

    /// Loads the classes of groups, and their tests', once more, with a bug in them.
    private static final class PlantedClassLoader extends ClassLoader {
        private static final String PACKAGE = "dev.odradek.groups.";

        private final CodeEdit edit;

        PlantedClassLoader(CodeEdit edit) {
            super(PlantedClassLoader.class.getClassLoader());
            this.edit = edit;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(PACKAGE)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                byte[] bytes = planted(name);
                return defineClass(name, bytes, 0, bytes.length);
            }
        }

        /// The class, with the bug in it if it is the one.
        byte[] planted(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return name.equals(edit.className()) ? edit.applyTo(bytes) : bytes;
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
