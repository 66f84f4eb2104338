package dev.odradek.broker.simulation.cluster;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Decides which of the things that a seed draws are part of one run, and remembers those that the
/// run has used. An ingredient is a [Trait], a kind of fault, a moment to strike at, or a setting
/// in the form `name=value`.
public final class Ingredients {
    private final List<String> named;
    private final boolean includesDrawn;
    private final Set<String> used = new LinkedHashSet<>();

    /// @param named the ingredients that the run has, whatever its seed draws
    /// @param includesDrawn whether it also has those that its seed draws
    Ingredients(List<String> named, boolean includesDrawn) {
        this.named = named;
        this.includesDrawn = includesDrawn;
    }

    /// Returns whether the run has an ingredient. Call it only when the ingredient would take
    /// effect, because it then counts as used.
    public boolean use(String name, boolean isDrawn) {
        boolean isIncluded = named.contains(name) || (isDrawn && includesDrawn);
        if (isIncluded) {
            used.add(name);
        }
        return isIncluded;
    }

    /// Returns the settings of the run. A named value replaces a drawn one.
    public Map<String, String> useSettings(Map<String, String> drawn) {
        var settings = new TreeMap<>(includesDrawn ? drawn : Map.<String, String>of());
        named.stream()
                .map(each -> each.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0], parts[1]));
        settings.forEach((name, value) -> used.add(name + "=" + value));
        return settings;
    }

    /// Returns the ingredients that have had an effect. With only these, the seed runs the same.
    public Collection<String> used() {
        return List.copyOf(used);
    }
}
