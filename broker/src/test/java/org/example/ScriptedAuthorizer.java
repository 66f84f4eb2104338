package org.example;

import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/// Lets a test make the authorization decisions for the user `eve` and for the controller listener.
/// Everything else is allowed.
public class ScriptedAuthorizer extends UserAuthorizers.ByName {
    /// System property that holds a `Predicate<List<String>>` over operation, resource type and
    /// resource name. Only JDK types are shared with a plug-in's class loader.
    public static final String POLICY = "org.example.policy";

    @Override
    @SuppressWarnings("unchecked") // set by the test
    public List<AuthorizationResult> authorize(
            AuthorizableRequestContext context, List<Action> actions) {
        boolean isScripted =
                context.principal().getName().equals("eve")
                        || context.listenerName().equals("CONTROLLER");
        var policy = (Predicate<List<String>>) System.getProperties().get(POLICY);
        return actions.stream()
                .map(action ->
                        !isScripted || policy.test(describe(action))
                                ? AuthorizationResult.ALLOWED
                                : AuthorizationResult.DENIED)
                .toList();
    }

    private static List<String> describe(Action action) {
        var resource = action.resourcePattern();
        return List.of(action.operation().name(), resource.resourceType().name(), resource.name());
    }
}
