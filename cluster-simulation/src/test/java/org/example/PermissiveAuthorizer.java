package org.example;

import java.util.Collections;
import java.util.List;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/// A custom authorizer that allows everything. Like any other, it is called on workers.
public final class PermissiveAuthorizer extends UserAuthorizers.ByName {
    @Override
    public List<AuthorizationResult> authorize(
            AuthorizableRequestContext context, List<Action> actions) {
        return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
    }
}
