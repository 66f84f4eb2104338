package dev.odradek.broker.console;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.access.HttpAuthenticator;
import dev.odradek.broker.access.Identity;
import dev.odradek.broker.access.LoginMethod;
import dev.odradek.broker.access.LoginOptions;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Responds to logins, and to requests that need one.
///
/// Thread-safe.
final class ConsoleLogins {
    /// The operation that describes the user, which the page requests first.
    static final String ME = "me";

    private final ConsoleUsers users;
    private final HttpAuthenticator authenticator;
    private final TaskQueue timer;
    private final int failureDelayMs;

    /// @param failureDelayMs how long the response to a wrong credential is delayed
    ConsoleLogins(ConsoleUsers users, TaskQueue timer, int failureDelayMs) {
        this.users = users;
        this.authenticator = users.access().authenticator();
        this.timer = timer;
        this.failureDelayMs = failureDelayMs;
    }

    /// Starts a session for `user` and `password`, for `token`, or for `tokenId` and `hmac`. May
    /// block.
    CompletableFuture<ConsoleResponse> logIn(Request request, Input input) {
        LoginMethod method = method(input);
        Identity identity =
                users.loginLimit().verify(0, () -> authenticate(method, request, input));
        if (identity != null) {
            String name =
                    method == LoginMethod.PASSWORD
                            ? input.text("user")
                            : identity.credential().principal().name();
            return CompletableFuture.completedFuture(
                    ConsoleResponse.of(
                            200,
                            new JsonObject().with("user", name),
                            users.logIn(request, identity)));
        }
        String obstacle = method.obstacle(authenticator, request);
        if (obstacle != null) {
            throw ConsoleException.with(
                    ConsoleException.FORBIDDEN, ErrorCode.SASL_AUTHENTICATION_FAILED, obstacle);
        }
        return delayed(notLoggedIn(method.rejection()));
    }

    private static LoginMethod method(Input input) {
        if (input.textOrNull("token") != null) {
            return LoginMethod.OAUTH_TOKEN;
        }
        return input.textOrNull("tokenId") != null
                ? LoginMethod.DELEGATION_TOKEN
                : LoginMethod.PASSWORD;
    }

    /// Tokens are pasted, often with a line break, so they are stripped.
    private @Nullable Identity authenticate(LoginMethod method, Request request, Input input) {
        return switch (method) {
            case PASSWORD ->
                    authenticator.byPassword(request, input.text("user"), input.text("password"));
            case OAUTH_TOKEN -> authenticator.byBearerToken(request, input.text("token").strip());
            case DELEGATION_TOKEN ->
                    authenticator.byDelegationToken(
                            request, input.text("tokenId").strip(), input.text("hmac").strip());
        };
    }

    /// Adds the properties of the login to the response of [#ME].
    JsonObject describe(Request request, JsonObject me) {
        return me.with("openToEveryone", users.access().anonymousConsole().isOpenToEveryone())
                .with("canLogOut", users.hasSession(request));
    }

    /// Responds to a request without a user. It reveals nothing about the node but the ways to log
    /// in.
    CompletableFuture<ConsoleResponse> loginRequired(String path, Request request) {
        LoginOptions options = LoginOptions.of(users.access(), request);
        if (authenticator.bearerToken(request) == null) {
            return CompletableFuture.completedFuture(loginRequired(path, request, options, null));
        }
        String obstacle = LoginMethod.OAUTH_TOKEN.obstacle(authenticator, request);
        String failure =
                "The Authorization header was rejected. "
                        + (obstacle == null ? LoginMethod.OAUTH_TOKEN.rejection() : obstacle);
        return delayed(loginRequired(path, request, options, failure));
    }

    /// @param failure why the request's own credential was rejected; null if it has none
    private ConsoleResponse loginRequired(
            String path, Request request, LoginOptions options, @Nullable String failure) {
        if (path.equals(ME)) {
            return ConsoleResponse.of(
                    new JsonObject()
                            .with("user", null)
                            .with("loginNeeded", true)
                            .with(
                                    "loginObstacle",
                                    LoginMethod.PASSWORD.obstacle(authenticator, request))
                            .with(
                                    "loginMethods",
                                    options.methods().stream().map(LoginMethod::id).toList())
                            .with("loginHints", options.hints())
                            .with("loginFailure", failure)
                            .with("clusterId", null)
                            .with("nodeId", null)
                            .with("version", null)
                            .with("may", new JsonObject()));
        }
        if (failure != null) {
            return notLoggedIn(failure);
        }
        return notLoggedIn(
                options.methods().isEmpty()
                        ? "Log in first. " + String.join(". ", options.hints())
                        : "Log in first");
    }

    private static ConsoleResponse notLoggedIn(String message) {
        return ConsoleResponse.of(
                ConsoleException.with(
                        ConsoleException.NOT_LOGGED_IN,
                        ErrorCode.SASL_AUTHENTICATION_FAILED,
                        message));
    }

    private CompletableFuture<ConsoleResponse> delayed(ConsoleResponse response) {
        var later = new CompletableFuture<ConsoleResponse>();
        var _ = timer.schedule(failureDelayMs, () -> later.complete(response));
        return later;
    }
}
