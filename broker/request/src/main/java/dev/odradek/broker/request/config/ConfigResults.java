package dev.odradek.broker.request.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Combines the results of a config change that is only partly forwarded to the controller.
final class ConfigResults {
    private ConfigResults() {}

    /// @param local one element for each resource of the request; empty if it was forwarded
    /// @param forwarded the controller's results, which fill the gaps in order
    static <R> List<R> merge(List<Optional<R>> local, List<R> forwarded) {
        Iterator<R> remaining = forwarded.iterator();
        List<R> all = new ArrayList<>();
        for (Optional<R> result : local) {
            if (result.isPresent()) {
                all.add(result.get());
            } else if (remaining.hasNext()) {
                all.add(remaining.next());
            }
        }
        return all;
    }
}
