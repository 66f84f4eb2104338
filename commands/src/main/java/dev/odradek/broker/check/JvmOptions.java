package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The options of a JVM, from its command line, its environment variables and option files, in the
/// order in which it applies them.
///
/// @param options each option as one word; a class path is `--class-path=<value>`
record JvmOptions(List<String> options) {
    static final String CLASS_PATH = "--class-path=";

    private static final int NESTING_MAX = 3;

    /// The options in a file of this kind omit the prefix `-XX:`.
    private static final String FLAGS_FILE = "-XX:Flags=";

    private static final Pattern FILE =
            Pattern.compile("(?:@|-XX:VMOptionsFile=|" + FLAGS_FILE + ")(.*)");

    private static final Pattern WORD = Pattern.compile("(?:[^\\s\"']++|\"[^\"]*+\"|'[^']*+')++");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

    /// The launcher's options whose value may be the next word.
    private static final Pattern HAS_VALUE =
            Pattern.compile(
                    "-cp|-classpath|-p|--(class-path|(upgrade-)?module-path|(add|limit)-modules"
                            + "|add-(opens|exports|reads)|patch-module|enable-native-access)");

    /// @param environment returns the value of an environment variable, or null
    static JvmOptions of(
            List<String> commandLine,
            Function<String, @Nullable String> environment,
            Findings findings) {
        List<String> words = new ArrayList<>(split(environment.apply("JAVA_TOOL_OPTIONS")));
        words.addAll(split(environment.apply("JDK_JAVA_OPTIONS")));
        words.addAll(commandLine);
        words.addAll(split(environment.apply("_JAVA_OPTIONS")));
        Deque<String> rest = new ArrayDeque<>(expand(words, NESTING_MAX, findings));
        List<String> options = new ArrayList<>();
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (HAS_VALUE.matcher(word).matches() && !rest.isEmpty()) {
                String name =
                        switch (word) {
                            case "-cp", "-classpath" -> CLASS_PATH;
                            case "-p" -> "--module-path=";
                            default -> word + "=";
                        };
                options.add(name + rest.remove());
            } else if (word.startsWith("-")) {
                options.add(word);
            } else {
                // The word is not quoted, because it may be the second half of a password.
                findings.problem(
                        Area.JVM,
                        "Could not find or load main class: the word after the JVM option "
                                + (options.isEmpty() ? "java" : options.getLast().split("=", 2)[0])
                                + " is not an option; remove it, or the space before it");
            }
        }
        return new JvmOptions(options);
    }

    private static List<String> expand(List<String> words, int depth, Findings findings) {
        List<String> expanded = new ArrayList<>();
        for (String word : words) {
            Matcher reference = FILE.matcher(word);
            if (!reference.matches()) {
                expanded.add(word);
                continue;
            }
            String file = reference.group(1);
            String prefix = word.startsWith(FLAGS_FILE) ? "-XX:" : "";
            try {
                if (depth == 0) {
                    throw new IOException("option files are nested too deeply");
                }
                String text = new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8);
                List<String> content =
                        split(text.replaceAll("(?m)(^|\\s)#.*$", "")).stream()
                                .map(prefix::concat)
                                .toList();
                expanded.addAll(expand(content, depth - 1, findings));
            } catch (IOException | InvalidPathException e) {
                findings.problem(
                        Area.JVM,
                        "The JVM could not open the options file %s (%s); correct or remove %s"
                                .formatted(file, e, word));
            }
        }
        return expanded;
    }

    /// Splits at white space outside quotes, and removes the quotes.
    private static List<String> split(@Nullable String text) {
        return WORD.matcher(text == null ? "" : text)
                .results()
                .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
                .toList();
    }

    /// Returns the system properties that the options set.
    Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>();
        for (String option : options) {
            if (option.startsWith("-D")) {
                String[] parts = option.substring(2).split("=", 2);
                properties.put(parts[0], parts.length == 2 ? parts[1] : "");
            }
        }
        return properties;
    }

    /// Returns the rest of the last option that begins with one of the prefixes, or null.
    @Nullable String last(String... prefixes) {
        for (String option : options.reversed()) {
            for (String prefix : prefixes) {
                if (option.startsWith(prefix)) {
                    return option.substring(prefix.length());
                }
            }
        }
        return null;
    }

    JvmOptions without(Predicate<String> isRemoved) {
        return new JvmOptions(options.stream().filter(isRemoved.negate()).toList());
    }

    /// Returns the options as a value of `JDK_JAVA_OPTIONS`. Unlike a command line, that variable
    /// is not visible to other users.
    String quoted() {
        return options.stream()
                .map(option -> "'" + option.replace("'", "'\"'\"'") + "'")
                .collect(Collectors.joining(" "));
    }
}
