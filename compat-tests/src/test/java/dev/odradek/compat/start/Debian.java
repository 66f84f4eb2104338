package dev.odradek.compat.start;

import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import dev.odradek.compat.harness.Requirement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/// Containers of a minimal Debian, into which this JVM's JDK is mounted.
final class Debian {
    private static final DockerImageName IMAGE = DockerImageName.parse("odradek-test/debian");

    private Debian() {}

    /// Creates a container. Mounts are set on the engine's create command, because the mount API of
    /// Testcontainers first runs a check that pulls an image from a registry.
    ///
    /// @param mounts the host directories to mount
    static GenericContainer<?> container(Bind... mounts) {
        requireImage();
        Path jdk = Path.of(System.getProperty("java.home"));
        List<Bind> all = new ArrayList<>(List.of(mounts));
        all.add(bind(jdk, jdk.toString(), AccessMode.ro));
        return new GenericContainer<>(IMAGE)
                .withEnv("JAVA_HOME", jdk.toString())
                .withCreateContainerCmdModifier(
                        command -> Objects.requireNonNull(command.getHostConfig()).withBinds(all));
    }

    static Bind bind(Path folder, String place, AccessMode mode) {
        return new Bind(folder.toString(), new Volume(place), mode);
    }

    static void requireEngine() {
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            Requirement.missing("a Docker engine", "apt-get install docker.io; then start dockerd");
        }
    }

    private static void requireImage() {
        requireEngine();
        try {
            DockerClientFactory.lazyClient().inspectImageCmd(IMAGE.asCanonicalNameString()).exec();
        } catch (NotFoundException _) {
            Requirement.missing("the image " + IMAGE, ".ci/image as root");
        }
    }
}
