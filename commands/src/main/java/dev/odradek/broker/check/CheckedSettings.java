package dev.odradek.broker.check;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.BrokerSynonyms;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.RegistrySettings;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of a node, without those that were found to be invalid. Removing a rejected setting
/// lets the same validation run again and find the next problem.
///
/// @param removed the names of the removed settings
/// @param hasSubstituteLayout whether the node's ID, listeners, quorum and directories were
///   replaced, because they depend on each other and one of them is invalid
record CheckedSettings(
        Map<String, String> values, Set<String> removed, boolean hasSubstituteLayout) {
    private static final Pattern LAYOUT =
            Pattern.compile(
                    "process\\.roles|(node|broker)\\.id|((advertised|early\\.start)\\.)?listeners"
                            + "|listener\\.security\\.protocol\\.map|controller\\.listener\\.names"
                            + "|inter\\.broker\\.listener\\.name|security\\.inter\\.broker\\.protocol"
                            + "|controller\\.quorum\\.(voters|bootstrap\\.servers)"
                            + "|(metadata\\.)?log\\.dirs?");

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if one is still invalid
    BrokerConfig config() {
        return BrokerConfig.of(values);
    }

    /// Whether a problem may only be an effect of an earlier removal.
    boolean isConsequence(String problem) {
        return !Collections.disjoint(Words.of(problem), removed);
    }

    /// Returns these settings without those that a problem's message names. From a list of classes,
    /// only the named class is removed.
    ///
    /// @return null if there is nothing to remove
    @Nullable CheckedSettings without(String problem) {
        Set<String> words = Words.of(problem);
        List<String> named =
                values.keySet().stream()
                        .filter(name -> words.contains(name) || isOverrideNamed(name, words))
                        .filter(name -> !isLayout(name))
                        .toList();
        if (named.isEmpty()) {
            return !hasSubstituteLayout && words.stream().anyMatch(CheckedSettings::isLayout)
                    ? withSubstituteLayout()
                    : null;
        }
        var rest = new TreeMap<>(values);
        var nowRemoved = new HashSet<>(removed);
        for (String name : named) {
            List<String> all =
                    SettingType.parseList(Objects.requireNonNull(rest.remove(name)).strip());
            List<String> others =
                    all.stream()
                            .filter(each -> !(each.contains(".") && words.contains(each)))
                            .toList();
            if (others.isEmpty() || others.size() == all.size()) {
                nowRemoved.add(name);
            } else {
                rest.put(name, String.join(",", others));
            }
        }
        return new CheckedSettings(rest, nowRemoved, hasSubstituteLayout);
    }

    /// Messages about a listener's plug-in name the setting without the listener's prefix.
    private boolean isOverrideNamed(String name, Set<String> words) {
        return words.contains(BrokerSynonyms.baseName(name))
                && words.contains(values.getOrDefault(name, "").strip());
    }

    private static boolean isLayout(String name) {
        return LAYOUT.matcher(name).matches();
    }

    private CheckedSettings withSubstituteLayout() {
        var rest = new TreeMap<>(values);
        var nowRemoved = new HashSet<>(removed);
        rest.keySet().stream().filter(CheckedSettings::isLayout).forEach(nowRemoved::add);
        rest.keySet().removeAll(nowRemoved);
        String roles = values.getOrDefault("process.roles", "");
        boolean isController = roles.contains("controller");
        boolean isBroker = roles.contains("broker") || !isController;
        rest.put("process.roles", list(isBroker, "broker", isController, "controller"));
        rest.put(
                "listeners",
                list(
                        isBroker,
                        "PLAINTEXT://localhost:1",
                        isController,
                        "CONTROLLER://localhost:2"));
        rest.put("node.id", isController ? "1" : "2");
        rest.put("controller.listener.names", "CONTROLLER");
        rest.put("controller.quorum.voters", "1@localhost:2");
        rest.remove(OwnSettings.HTTP_TLS_LISTENER.name());
        rest.remove(RegistrySettings.LISTENER.name());
        rest.remove(LogSettings.CORDONED_LOG_DIRS.name());
        return new CheckedSettings(rest, nowRemoved, true);
    }

    private static String list(boolean hasFirst, String first, boolean hasSecond, String second) {
        return hasFirst && hasSecond ? first + "," + second : hasFirst ? first : second;
    }
}
