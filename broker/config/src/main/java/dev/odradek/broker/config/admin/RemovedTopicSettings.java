package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.DownConversion;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.regex.Pattern;

/// Validates the topic settings that Kafka 4 removed, which applications for Kafka 3 still send.
final class RemovedTopicSettings {
    /// Exactly the versions that Kafka 3.9 parses, because its brokers may read the stored value: a
    /// release, optionally one of its internal versions, and further segments that are ignored.
    private static final Pattern FORMAT_VERSION =
            Pattern.compile(
                    """
                    ( 0[.]8[.][012] | 0[.]9[.]0
                    | (0[.]10[.]2 | 1[.][01] | 2[.][56] | 3[.][12489]) (-IV0)?
                    | (0[.]10[.]0 | 2[.][02348] | 3[.]0) (-IV[01])?
                    | (0[.]10[.]1 | 0[.]11[.]0 | 2[.][17] | 3[.][56]) (-IV[0-2])?
                    | 3[.]3 (-IV[0-3])? | 3[.]7 (-IV[0-4])? | 4[.]0-IV[01]
                    ) ([.]+ [^.] .*)?
                    """,
                    Pattern.COMMENTS);

    private static final Pattern BOOLEAN = Pattern.compile("(?i)true|false");

    private RemovedTopicSettings() {}

    /// Returns false if `name` is not a removed setting.
    ///
    /// @throws InvalidSettingException if the value is invalid, or would not have its old effect
    static boolean accepts(String name, String value) {
        switch (name) {
            case "message.format.version" ->
                    require(name, value, FORMAT_VERSION, "a Kafka version up to 3.9, such as 2.8");
            case DownConversion.TOPIC_SETTING -> require(name, value, BOOLEAN, "true or false");
            case "message.timestamp.difference.max.ms" ->
                    throw new InvalidSettingException(
                            "Unknown topic config name: "
                                    + name
                                    + ". Kafka 4 removed it; set message.timestamp.before.max.ms"
                                    + " and message.timestamp.after.max.ms instead");
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void require(String name, String value, Pattern valid, String expected) {
        if (!valid.matcher(value.trim()).matches()) {
            throw InvalidSettingException.of(name, value, "must be " + expected);
        }
    }
}
