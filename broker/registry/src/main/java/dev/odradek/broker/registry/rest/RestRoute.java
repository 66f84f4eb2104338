package dev.odradek.broker.registry.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// @param pattern the path's segments, with `*` for a variable
/// @param handler called on a worker. It may throw a [RegistryException]
/// @param action the name in the [RegistryAuditLog]; null if the route changes nothing
record RestRoute(
        String method,
        List<String> pattern,
        @Nullable String action,
        Function<Call, CompletableFuture<RestResponse>> handler) {
    RestRoute(String method, String path, Function<Call, CompletableFuture<RestResponse>> handler) {
        this(method, path, null, handler);
    }

    RestRoute(
            String method,
            String path,
            @Nullable String action,
            Function<Call, CompletableFuture<RestResponse>> handler) {
        this(method, path.isEmpty() ? List.of() : List.of(path.split("/")), action, handler);
    }

    /// Returns the variables, or null if the path is another one.
    @Nullable List<String> match(List<String> path) {
        if (path.size() != pattern.size()) {
            return null;
        }
        var variables = new ArrayList<String>();
        for (int i = 0; i < path.size(); i++) {
            if (pattern.get(i).equals("*")) {
                variables.add(path.get(i));
            } else if (!pattern.get(i).equals(path.get(i))) {
                return null;
            }
        }
        return variables;
    }
}
