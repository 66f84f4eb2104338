package dev.odradek.testing;

/// Checks the Java version that the broker requires.
final class JavaVersion {
    private static final int MINIMUM = 25;

    private JavaVersion() {}

    /// @throws IllegalStateException if this JVM is too old; the message explains the fix
    static void check() {
        check(Runtime.version().feature(), System.getProperty("java.home", "unknown"));
    }

    static void check(int feature, String home) {
        if (feature < MINIMUM) {
            throw new IllegalStateException(
                    "Odradek needs Java "
                            + MINIMUM
                            + " or later, but this test runs on Java "
                            + feature
                            + " in "
                            + home
                            + ": select a newer JDK with <jvm> or <jdkToolchain> in"
                            + " maven-surefire-plugin, or with javaLauncher in Gradle's test"
                            + " task");
        }
    }
}
