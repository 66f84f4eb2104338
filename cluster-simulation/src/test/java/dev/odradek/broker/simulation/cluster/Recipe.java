package dev.odradek.broker.simulation.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// All that determines a run: the arguments of `bin/odradek-simulate.sh` for one seed.
///
/// @param named the [Ingredients] that the run has, whatever its seed draws
/// @param includesDrawn whether it also has those that its seed draws
public record Recipe(
        Preset preset, long seed, int maxBrokers, List<String> named, boolean includesDrawn) {
    public static final int MAX_BROKERS = 5;

    public Recipe(Preset preset, long seed, int maxBrokers) {
        this(preset, seed, maxBrokers, List.of(), true);
    }

    public Recipe(Preset preset, long seed) {
        this(preset, seed, MAX_BROKERS);
    }

    public Recipe withSeed(long other) {
        return new Recipe(preset, other, maxBrokers, named, includesDrawn);
    }

    /// Returns a recipe with these ingredients in addition to the drawn ones.
    public Recipe with(Collection<String> ingredients) {
        return new Recipe(preset, seed, maxBrokers, List.copyOf(ingredients), true);
    }

    public Recipe withOnly(Collection<String> ingredients) {
        return new Recipe(preset, seed, maxBrokers, List.copyOf(ingredients), false);
    }

    public Ingredients newIngredients() {
        return new Ingredients(named, includesDrawn);
    }

    /// Returns the command that repeats the run.
    public String command() {
        var command = new StringBuilder("bin/odradek-simulate.sh");
        if (preset != Preset.DEFAULT) {
            command.append(" --").append(preset.name().toLowerCase(Locale.ROOT));
        }
        if (!named.isEmpty() || !includesDrawn) {
            command.append(includesDrawn ? " --with " : " --only ")
                    .append(named.isEmpty() ? "''" : String.join(",", named));
        }
        command.append(' ').append(seed).append(" 1");
        if (maxBrokers != MAX_BROKERS) {
            command.append(' ').append(maxBrokers);
        }
        return command.toString();
    }
}
