package dev.odradek.broker.security.acl;

import dev.odradek.base.text.LogNames;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authorizes actions against the cluster's ACLs, like Kafka's class of the same name. An action
/// that no ACL allows is denied, unless `allow.everyone.if.no.acl.found` is set and the resource
/// has no ACLs.
///
/// Source: Kafka 4.4.0 StandardAuthorizerData.
public final class StandardAuthorizer implements Authorizer {
    private static final Logger log = LoggerFactory.getLogger(StandardAuthorizer.class);
    private static final Logger decisions = LoggerFactory.getLogger(LogNames.AUTHORIZER);

    private static final Decision SUPER_USER = new Decision(true, "SuperUser");
    private static final Decision DEFAULT_ALLOW = new Decision(true, "DefaultAllow");
    private static final Decision DEFAULT_DENY = new Decision(false, "DefaultDeny");

    /// @param rule the deciding ACL, or the name of the rule that applies without an ACL
    private record Decision(boolean isAllowed, Object rule) {}

    private final AuthorizerSettings settings;
    private final AclIndex acls = new AclIndex();
    private volatile long changes;
    private volatile boolean isReady;

    public StandardAuthorizer(AuthorizerSettings settings) {
        this.settings = settings;
    }

    /// Applies the ACL changes in `delta`. Called on the metadata queue.
    public void onImage(ImageDelta delta, ClusterImage image) {
        List<AclEntry> added = new ArrayList<>();
        List<AclEntry> removed = new ArrayList<>();
        delta.acls()
                .forEach((id, now) -> {
                    now.ifPresent(added::add);
                    AclEntry before = delta.before().acls().byId().get(id);
                    if (before != null) {
                        removed.add(before);
                    }
                });
        if (!added.isEmpty() || !removed.isEmpty()) {
            acls.update(added, removed);
            warnAboutEarlierNetworks(added, image);
            changes = image.provenance().offset();
        }
        isReady = true;
    }

    /// Below the level that introduced networks, such an ACL can only come from a release that
    /// stored it without applying it. Applying it, as Kafka 4.4 does, changes which clients have
    /// access, so the operator must learn of it.
    private static void warnAboutEarlierNetworks(List<AclEntry> added, ClusterImage image) {
        if (image.features().metadataVersionOrMinimum().isNetworkAclSupported()) {
            return;
        }
        List<AclEntry> networks = added.stream().filter(AclEntry::hasNetworkHost).toList();
        if (!networks.isEmpty()) {
            AclEntry first = networks.getFirst();
            log.warn(
                    "{}",
                    LogText.line(
                            "%d ACLs have a network as their host, such as %s for %s on %s. This node applies them, as Kafka 4.4 does, but earlier releases ignore them. Review them with kafka-acls.sh --list"
                                    .formatted(
                                            networks.size(),
                                            first.host(),
                                            first.principal(),
                                            first.resourceName())));
        }
    }

    @Override
    public long changeCount() {
        return changes;
    }

    @Override
    public boolean allows(Client client, Action action) {
        Decision decision = decide(client, action);
        log(client, action, decision);
        return decision.isAllowed();
    }

    private Decision decide(Client client, Action action) {
        if (settings.superUsers().contains(client.principal())) {
            return SUPER_USER;
        }
        if (!isReady) {
            throw new NotReadyException();
        }
        AclEntry entry =
                acls.find(
                        client.principal(),
                        client.address(),
                        action.operation(),
                        action.resource(),
                        action.name());
        if (entry != null) {
            return new Decision(!AclIndex.isDenial(entry), entry);
        }
        return settings.allowsWithoutAcl() && !acls.hasAcls(action.resource(), action.name())
                ? DEFAULT_ALLOW
                : DEFAULT_DENY;
    }

    /// First checks a placeholder resource name, which covers super users and principals that may
    /// use any name.
    @Override
    public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
        var any = new Action(operation, resource, "hardcode", Action.Purpose.FILTER);
        return allows(client, any)
                || acls.allowsAny(client.principal(), client.address(), operation, resource);
    }

    /// Logs denied explicit requests at INFO, so that they are visible by default, and all other
    /// decisions at DEBUG or TRACE.
    private static void log(Client client, Action action, Decision decision) {
        if (decision.isAllowed()) {
            if (action.purpose() != Action.Purpose.DESCRIPTION && decisions.isDebugEnabled()) {
                decisions.debug(line(client, action, decision));
            } else if (decisions.isTraceEnabled()) {
                decisions.trace(line(client, action, decision));
            }
        } else if (action.purpose() == Action.Purpose.ACCESS) {
            if (decisions.isInfoEnabled()) {
                decisions.info(line(client, action, decision));
            }
        } else if (decisions.isTraceEnabled()) {
            decisions.trace(line(client, action, decision));
        }
    }

    private static String line(Client client, Action action, Decision decision) {
        return LogText.line(
                "Principal = "
                        + client.principal()
                        + " is "
                        + (decision.isAllowed() ? "Allowed" : "Denied")
                        + " operation = "
                        + action.operation()
                        + " from host = "
                        + client.address().getHostAddress()
                        + " on resource = "
                        + camelCase(action.resource())
                        + ":LITERAL:"
                        + action.name()
                        + " for request = "
                        + camelCase(client.api())
                        + " with resourceRefCount = "
                        + action.referenceCount()
                        + " based on rule "
                        + (decision.rule() instanceof AclEntry entry
                                ? text(entry)
                                : decision.rule()));
    }

    private static String text(AclEntry entry) {
        return "MatchingAcl(acl=StandardAcl[resourceType="
                + ResourceType.of(entry.resourceType())
                + ", resourceName="
                + entry.resourceName()
                + ", patternType="
                + PatternType.of(entry.patternType())
                + ", principal="
                + entry.principal()
                + ", host="
                + entry.host()
                + ", operation="
                + AclOperation.of(entry.operation())
                + ", permissionType="
                + PermissionType.of(entry.permissionType())
                + "])";
    }

    /// Converts a constant's name to upper camel case, such as `TransactionalId`.
    static String camelCase(Enum<?> constant) {
        var text = new StringBuilder();
        for (String word : constant.name().split("_")) {
            text.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return text.toString();
    }
}
