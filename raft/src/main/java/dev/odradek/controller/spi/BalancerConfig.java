package dev.odradek.controller.spi;

import dev.odradek.metadata.BalancerSettings;
import java.util.List;

/// The balancer's settings as they apply.
///
/// @param problems a line for each stored value that is invalid; if there is any, the mode is at
///   most `advise`
public record BalancerConfig(BalancerSettings settings, List<String> problems) {
    public static final BalancerConfig DEFAULTS =
            new BalancerConfig(BalancerSettings.DEFAULTS, List.of());

    public BalancerConfig {
        problems = List.copyOf(problems);
    }
}
