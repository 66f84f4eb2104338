package dev.odradek.broker.config.file;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Resolves `${provider:path:key}` and `${provider:key}` variables. A variable that no provider
/// resolves is left unchanged.
///
/// Kafka's three standard providers are built in under their Kafka class names; any other class is
/// a plug-in. Source: Kafka ConfigTransformer, AbstractConfig, EnvVarConfigProvider,
/// FileConfigProvider, DirectoryConfigProvider.
public final class ConfigProviders {
    private static final String PREFIX = "config.providers.";
    private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

    /// Matches `${provider:[path:]key}`, or else consumes a malformed variable without capturing,
    /// so that the search does not scan it again from each `${` within it.
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{(?:([^}:]*+):(([^}:]*+):)?([^}]*+)}|[^}]*+)");

    /// The system property that restricts which provider classes a properties file may name.
    private static final String ALLOWED_PROPERTY = "org.apache.kafka.automatic.config.providers";

    private record Environment(Map<String, String> variables, Pattern allowed)
            implements ValueSource {
        @Override
        public Map<String, String> get(String path, Set<String> keys) {
            if (!path.isEmpty()) {
                throw new InvalidSettingException(
                        "Environment variables do not take a path: remove "
                                + path
                                + " before "
                                + String.join(", ", keys));
            }
            Map<String, String> found = new HashMap<>(variables);
            found.keySet().removeIf(key -> !allowed.matcher(key).matches());
            return found;
        }
    }

    private record PropertiesFile(List<Path> allowed) implements ValueSource {
        @Override
        public Map<String, String> get(String path, Set<String> keys) {
            Path file = within(allowed, path);
            return file == null ? Map.of() : ServerProperties.loadProvided(file);
        }
    }

    private record Directory(List<Path> allowed) implements ValueSource {
        @Override
        public Map<String, String> get(String path, Set<String> keys) {
            Path directory = within(allowed, path);
            if (directory == null) {
                return Map.of();
            }
            Map<String, String> found = new HashMap<>();
            for (String key : keys) {
                Path file = directory.resolve(key);
                // The key must be a plain file name. A path could escape the allowed directories.
                boolean isName = key.equals(String.valueOf(file.getFileName()));
                Path target = isName ? within(allowed, file) : null;
                if (target != null && Files.isRegularFile(target)) {
                    found.put(key, content(target));
                }
            }
            return found;
        }
    }

    /// The provider and path in which a variable is looked up.
    private record Location(String provider, String path) {
        static Location of(MatchResult variable) {
            String path = variable.group(3);
            return new Location(variable.group(1), path == null ? "" : path);
        }
    }

    private ConfigProviders() {}

    /// @param plugins creates the providers that are not built in
    public static Map<String, String> resolve(
            Map<String, String> values,
            Map<String, String> environment,
            ValueSource.Factory plugins) {
        String names = values.getOrDefault(NodeSettings.CONFIG_PROVIDERS.name(), "");
        Map<String, ValueSource> sources = new HashMap<>();
        try {
            for (String name : SettingType.parseList(names.trim())) {
                sources.put(name, source(name, values, environment, plugins));
            }
            return sources.isEmpty() ? values : resolve(values, sources);
        } finally {
            sources.values().forEach(ValueSource::close);
        }
    }

    private static ValueSource source(
            String name,
            Map<String, String> values,
            Map<String, String> environment,
            ValueSource.Factory plugins) {
        String classSetting = PREFIX + name + ".class";
        String className = values.get(classSetting);
        if (className == null) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + classSetting
                            + ": set it to the class of the provider, or remove "
                            + name
                            + " from "
                            + NodeSettings.CONFIG_PROVIDERS);
        }
        String allowed = System.getProperty(ALLOWED_PROPERTY);
        if (allowed != null
                && !Arrays.asList(allowed.trim().split("\\s*,\\s*")).contains(className)) {
            throw InvalidSettingException.of(
                    classSetting,
                    className,
                    "-D" + ALLOWED_PROPERTY + "=" + allowed + " does not allow that class");
        }
        String parameters = PREFIX + name + ".param.";
        return switch (className) {
            case PACKAGE + "EnvVarConfigProvider" ->
                    new Environment(environment, pattern(parameters + "allowlist.pattern", values));
            case PACKAGE + "FileConfigProvider" ->
                    new PropertiesFile(paths(parameters + "allowed.paths", values));
            case PACKAGE + "DirectoryConfigProvider" ->
                    new Directory(paths(parameters + "allowed.paths", values));
            default -> plugins.open(classSetting, className, withPrefix(parameters, values));
        };
    }

    private static Map<String, String> withPrefix(String prefix, Map<String, String> values) {
        Map<String, String> matching = new TreeMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                matching.put(name.substring(prefix.length()), value);
            }
        });
        return matching;
    }

    private static Pattern pattern(String setting, Map<String, String> values) {
        String text = values.getOrDefault(setting, ".*");
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException _) {
            throw InvalidSettingException.of(setting, text, "must be a regular expression");
        }
    }

    /// Parses `allowed.paths` and resolves its symbolic links. An empty list allows every path.
    private static List<Path> paths(String setting, Map<String, String> values) {
        List<Path> paths = new ArrayList<>();
        for (String text : SettingType.parseList(values.getOrDefault(setting, "").trim())) {
            Path path = LocalPath.of(text, "configuration " + setting).normalize();
            Path real = path.isAbsolute() ? realPath(path) : null;
            if (real == null) {
                throw InvalidSettingException.of(
                        setting, path.toString(), "must be absolute paths that exist");
            }
            paths.add(real);
        }
        return paths;
    }

    private static Map<String, String> resolve(
            Map<String, String> values, Map<String, ValueSource> sources) {
        Map<Location, Map<String, String>> found = new HashMap<>();
        keys(values)
                .forEach((place, keys) -> {
                    ValueSource source = sources.get(place.provider());
                    if (source != null) {
                        found.put(place, source.get(place.path(), keys));
                    }
                });
        Map<String, String> filled = new TreeMap<>();
        values.forEach((name, value) -> filled.put(name, resolveValue(value, found)));
        return filled;
    }

    /// Groups the keys by provider and path so that each group is fetched in one call, which may be
    /// remote and slow.
    private static Map<Location, Set<String>> keys(Map<String, String> values) {
        Map<Location, Set<String>> keys = new HashMap<>();
        for (String value : values.values()) {
            VARIABLE.matcher(value)
                    .results()
                    .filter(ConfigProviders::isWellFormed)
                    .forEach(variable ->
                            keys.computeIfAbsent(Location.of(variable), _ -> new HashSet<>())
                                    .add(variable.group(4)));
        }
        return keys;
    }

    private static boolean isWellFormed(MatchResult variable) {
        return variable.start(1) >= 0;
    }

    private static String resolveValue(String value, Map<Location, Map<String, String>> found) {
        return VARIABLE.matcher(value)
                .replaceAll(variable -> {
                    String known =
                            isWellFormed(variable)
                                    ? found.getOrDefault(Location.of(variable), Map.of())
                                            .get(variable.group(4))
                                    : null;
                    return Matcher.quoteReplacement(known == null ? variable.group() : known);
                });
    }

    private static @Nullable Path within(List<Path> allowed, String path) {
        return path.isEmpty() ? null : within(allowed, LocalPath.of(path, "a variable's path"));
    }

    /// Returns the path to read, or null if it is outside `allowed` once symbolic links are
    /// resolved.
    private static @Nullable Path within(List<Path> allowed, Path path) {
        if (allowed.isEmpty()) {
            return path;
        }
        Path real = realPath(path);
        return real != null && allowed.stream().anyMatch(real::startsWith) ? real : null;
    }

    /// Returns null if the path does not exist or cannot be resolved.
    private static @Nullable Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            return null;
        }
    }

    private static String content(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new InvalidSettingException("Cannot read " + file + ": " + e.getMessage());
        }
    }
}
