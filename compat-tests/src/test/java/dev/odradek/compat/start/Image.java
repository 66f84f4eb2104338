package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.DockerImageName;

/// Odradek's container image, built from the current package and loaded into the engine on first
/// use. The test is skipped where that is not possible.
public final class Image {
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    /// The last line of `package/image.sh`: the archive and the name of the image.
    private static final Pattern BUILT = Pattern.compile("(?m)^(\\S+\\.tar): (\\S+), \\d+ MiB$");

    private static @Nullable DockerImageName name;

    private Image() {}

    /// Returns the image, declared as a compatible substitute for another image.
    static synchronized DockerImageName as(String other) {
        if (name == null) {
            name = buildAndLoad();
        }
        return name.asCompatibleSubstituteFor(other);
    }

    /// Returns the image as an archive, which needs no engine. The property `odradek.image.archive`
    /// names one to use instead of building it.
    public static Path archive() {
        String given = System.getProperty("odradek.image.archive");
        return Home.checkout().resolve(given != null ? given : built().group(1));
    }

    private static DockerImageName buildAndLoad() {
        Debian.requireEngine();
        Matcher built = built();
        try (InputStream archive = Files.newInputStream(Home.checkout().resolve(built.group(1)))) {
            DockerClientFactory.lazyClient().loadImageCmd(archive).exec();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return DockerImageName.parse(built.group(2));
    }

    private static Matcher built() {
        Matcher built = BUILT.matcher(build());
        assertThat(built.find()).as("package/image.sh prints the archive and image name").isTrue();
        return built;
    }

    private static String build() {
        if (!Requirement.isOnPath("apt-get")) {
            Requirement.skip("the image is built from Debian packages, which needs apt-get");
        }
        var command = List.of("bash", Home.checkout().resolve("package/image.sh").toString());
        try (Child script = Child.start(Home.work().resolve("image"), "build", Map.of(), command)) {
            int status = script.awaitExit(BUILD_TIMEOUT);
            if (script.out().contains("Failed to download Debian's packages")) {
                Requirement.missing("Debian's package list", "apt-get update");
            }
            assertThat(status).as(script.printed()).isZero();
            return script.out();
        }
    }
}
