package dev.odradek.broker.plugin.kafka;

import dev.odradek.wire.BuildVersions;
import java.util.regex.Pattern;

/// Explains the errors of a plug-in that was built against classes or methods that the bundled
/// Kafka release does not have. The JVM's message names only the missing symbol.
final class LinkageHint {
    /// Matches a class in Kafka's packages, in binary or internal form. Packages such as
    /// `io.strimzi.kafka` are not Kafka's.
    private static final Pattern KAFKA_CLASS =
            Pattern.compile("(?<![\\w./])(org[./]apache[./])?kafka[./]");

    private LinkageHint() {}

    /// Returns text to append to the description of `thrown`; empty for any other kind of error.
    static String of(Throwable thrown) {
        String message = String.valueOf(thrown.getMessage());
        // The JVM also throws NoClassDefFoundError for a class whose initializer failed earlier.
        boolean isUnresolved =
                thrown instanceof IncompatibleClassChangeError
                        || (thrown instanceof NoClassDefFoundError
                                && !message.startsWith("Could not initialize"));
        return isUnresolved && KAFKA_CLASS.matcher(message).find()
                ? "; the plug-in was probably built for another Kafka release, so use a build for"
                        + " Kafka "
                        + BuildVersions.KAFKA
                : "";
    }
}
