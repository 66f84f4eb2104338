package dev.odradek.broker.console.api;

import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The addresses that clients can use as `bootstrap.servers`.
final class ClientAddresses {
    /// A client needs only one broker that is up, and learns the others from it.
    private static final int BROKERS_MAX = 5;

    private ClientAddresses() {}

    /// Returns the advertised addresses of each listener, preferring brokers that are up. The
    /// inter-broker listener comes last, because clients usually have their own.
    ///
    /// @param isShown tests whether the user may see a listener
    static List<JsonObject> of(ClusterImage image, String interBroker, Predicate<String> isShown) {
        var byListener =
                new TreeMap<String, List<Endpoint>>(
                        Comparator.<String, Boolean>comparing(interBroker::equals)
                                .thenComparing(Comparator.naturalOrder()));
        image.brokers().values().stream()
                .sorted(
                        Comparator.comparing(BrokerRegistration::fenced)
                                .thenComparing(BrokerRegistration::id))
                .flatMap(broker -> broker.endpoints().values().stream())
                .filter(endpoint -> isShown.test(endpoint.listener()))
                .forEach(endpoint ->
                        byListener
                                .computeIfAbsent(endpoint.listener(), _ -> new ArrayList<>())
                                .add(endpoint));
        return byListener.values().stream().map(each -> listener(each, interBroker)).toList();
    }

    private static JsonObject listener(List<Endpoint> endpoints, String interBroker) {
        Endpoint first = endpoints.getFirst();
        return new JsonObject()
                .with("name", first.listener())
                .with(
                        "protocol",
                        Arrays.stream(SecurityProtocol.values())
                                .filter(each -> each.id() == first.securityProtocol())
                                .map(Enum::name)
                                .findFirst()
                                .orElse(null))
                .with("interBroker", first.listener().equals(interBroker))
                .with(
                        "addresses",
                        endpoints.stream()
                                .map(each -> each.address().toString())
                                .distinct()
                                .limit(BROKERS_MAX)
                                .toList());
    }
}
