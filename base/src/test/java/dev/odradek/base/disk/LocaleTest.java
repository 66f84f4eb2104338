package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/// A JVM reads its locale from the environment once, so each test starts a JVM with a German,
/// non-UTF-8 locale.
@EnabledOnOs(OS.LINUX)
class LocaleTest {
    private static final String LOCALE = "de_DE.ISO-8859-1";
    private static final Path GERMAN = Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo");
    private static final Path GERMAN_DEFINITION = Path.of("/usr/share/i18n/locales/de_DE");

    @TempDir Path directory;

    /// The main class of the child JVM.
    static final class GermanMain {
        public static void main(String[] args) throws IOException {
            var disk = new RealDisk();
            if (args[0].equals("full")) {
                System.out.println(writeToFullDisk(disk));
                return;
            }
            Path folder = Path.of(args[1]).resolve("gr\u00f6\u00dfe");
            Files.createDirectory(folder);
            Path file = folder.resolve("f");
            LinuxPages.get();
            try (DiskFile written = disk.open(file, Disk.Access.CREATE)) {
                written.write(ByteBuffer.wrap(new byte[10]), 0);
                System.out.println("resident " + written.isResident(0, 10));
            }
            int descriptor = LinuxCalls.open(folder, 0);
            System.out.println("opened " + (descriptor >= 0));
            LinuxCalls.close(descriptor);
            disk.releaseReserve(file, 10);
            String here = disk.incarnation(Path.of(args[1]));
            System.out.println(
                    "has incarnation " + (here == null || disk.incarnation(folder) != null));
        }

        private static String writeToFullDisk(Disk disk) {
            try (DiskFile full = disk.open(Path.of("/dev/full"), Disk.Access.UPDATE)) {
                full.write(ByteBuffer.allocate(1), 0);
                return "written";
            } catch (IOException e) {
                return DiskFailureKind.of(e) + " " + e.getMessage();
            }
        }
    }

    private List<String> runInGerman(String... args) throws IOException, InterruptedException {
        assumeThat(Files.exists(GERMAN) && Files.exists(GERMAN_DEFINITION))
                .as("the German messages of the C library (Debian: locales)")
                .isTrue();
        Path locale = directory.resolve(LOCALE);
        // `localedef` warns about missing parts of the locale and then exits with status 1.
        assertThat(run(List.of("localedef", "-i", "de_DE", "-f", "ISO-8859-1", "" + locale)))
                .isNotNull();
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("-cp");
        command.add(
                codeOf(RealDisk.class)
                        + ":"
                        + codeOf(Logger.class)
                        + ":"
                        + codeOf(GermanMain.class));
        command.add("-Dslf4j.internal.verbosity=ERROR");
        command.add(GermanMain.class.getName());
        command.addAll(List.of(args));
        return run(command).lines().toList();
    }

    private static Path codeOf(Class<?> type) {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath());
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", LOCALE);
        builder.environment().put("LOCPATH", directory.toString());
        Process process = builder.start();
        try {
            String output =
                    new String(
                            process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void recognizesFullDiskInGermanLocale() throws Exception {
        assertThat(runInGerman("full"))
                .containsExactly(
                        "FULL Auf dem Ger\u00e4t ist kein Speicherplatz mehr verf\u00fcgbar");
    }

    @Test
    void passesPathsToSystemCallsInLocaleEncoding() throws Exception {
        assertThat(runInGerman("paths", directory.toString()))
                .containsExactly("resident true", "opened true", "has incarnation true");
    }
}
