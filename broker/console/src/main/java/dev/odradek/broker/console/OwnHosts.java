package dev.odradek.broker.console;

import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.metadata.BrokerRegistration;
import java.util.function.Predicate;

/// Tests whether the settings or the broker registration identify a host name as this node.
record OwnHosts(NodeContext node) implements Predicate<String> {
    @Override
    public boolean test(String host) {
        BrokerRegistration own = node.image().broker(node.nodeId());
        return host.equalsIgnoreCase(node.config().get(OwnSettings.HTTP_HOST))
                || node.config().get(OwnSettings.HTTP_ALLOWED_HOSTS).stream()
                        .anyMatch(host::equalsIgnoreCase)
                || (own != null
                        && own.endpoints().values().stream()
                                .anyMatch(each -> host.equalsIgnoreCase(each.host())));
    }
}
