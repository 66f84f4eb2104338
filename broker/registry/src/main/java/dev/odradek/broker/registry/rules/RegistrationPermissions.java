package dev.odradek.broker.registry.rules;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.registry.state.RecordKey.Type;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.metadata.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds the registrations for which Write is not enough.
///
/// Write adds versions within the rules of a subject. A second subject for the same records is not
/// bound by those rules, and neither is a new context by those of the default one. Creating either
/// therefore needs the permission that could change the rules.
public record RegistrationPermissions(
        Scopes scopes, SchemaParser parser, ValidatedParts validated) {
    private static final int TOPIC_CHARS_MAX = 249;

    @FunctionalInterface
    public interface ValidatedParts {
        ValidatedParts NONE = _ -> List.of();

        /// Returns those of `key` and `value` that brokers validate in a topic.
        List<String> of(String topic);
    }

    /// A resource on which the client needs AlterConfigs.
    ///
    /// @param reason follows "because" in the error. It names no other context, which may be hidden
    public record Approval(ResourceType resource, String name, String reason) {}

    /// @param state the state without the version
    public List<Approval> approvals(RegistryState state, Version added) {
        Subject subject = added.subject();
        var approvals = new ArrayList<Approval>();
        if (hasRivalInOtherContext(state, subject)) {
            approvals.add(
                    new Approval(
                            ResourceType.TOPIC,
                            subject.topic(),
                            "the subject exists in another context, whose rules would not apply. Use that context, or have an administrator register the first version"));
        }
        if (createsContextWithOtherRules(state, subject.ofContext())) {
            approvals.add(
                    new Approval(
                            ResourceType.CLUSTER,
                            ResourceType.CLUSTER_NAME,
                            "the new context would not have the config and mode of the default one. Have an administrator set its config"));
        }
        String name = subject.name();
        for (int dash = name.indexOf('-');
                dash >= 0 && dash <= TOPIC_CHARS_MAX;
                dash = name.indexOf('-', dash + 1)) {
            String topic = name.substring(0, dash);
            if (addsRecordTypeBesideRival(state, added, topic)) {
                approvals.add(
                        new Approval(
                                ResourceType.TOPIC,
                                topic,
                                "the topic's records could use this subject instead of the one that it has. Have an administrator register the first version"));
            }
        }
        return approvals;
    }

    /// Subjects that are named after files or records commonly exist in several contexts.
    private static boolean hasRivalInOtherContext(RegistryState state, Subject subject) {
        return !isInUse(state, subject)
                && rivals(state, subject, subject.name())
                        .anyMatch(each -> each.namesTopic() || Scopes.isConfigured(state, each));
    }

    private boolean createsContextWithOtherRules(RegistryState state, Subject context) {
        boolean isNew =
                !context.equals(Subject.ROOT)
                        && !Scopes.isConfigured(state, context)
                        && state.value(Type.CONTEXT, context) == null
                        && Lookups.subjectsOf(state.versions(), context.context()).isEmpty();
        return isNew
                && (Scopes.mode(state, context) != Scopes.mode(state, Subject.ROOT)
                        || !scopes.of(state, context).equals(scopes.of(state, Subject.ROOT)));
    }

    /// Validation accepts `<topic>-<record name>`, which has the ACLs of another name.
    private boolean addsRecordTypeBesideRival(RegistryState state, Version added, String topic) {
        Subject subject = added.subject();
        List<String> parts = subject.namesTopic() ? List.of() : validated.of(topic);
        String recordName = subject.name().substring(topic.length() + 1);
        return !parts.isEmpty()
                && definesRecord(state, added, recordName)
                && state.versions()
                        .live(subject.toString())
                        .limit(1)
                        .noneMatch(latest -> definesRecord(state, latest, recordName))
                && Stream.concat(parts.stream(), Stream.of(recordName))
                        .anyMatch(each ->
                                rivals(state, subject, topic + "-" + each).findAny().isPresent());
    }

    private boolean definesRecord(RegistryState state, Version version, String name) {
        try {
            return parser.parse(state.versions(), version.subject().context(), version.schema())
                    .definesRecord(name);
        } catch (DecodingException _) {
            return false;
        }
    }

    /// Returns the subjects of a name that are in use, except `subject` and its aliases.
    private static Stream<Subject> rivals(RegistryState state, Subject subject, String name) {
        return state.contexts().stream()
                .map(context -> new Subject(context, name))
                .filter(each ->
                        isInUse(state, each)
                                && !each.equals(subject)
                                && !Scopes.resolveAlias(state, each).equals(subject));
    }

    private static boolean isInUse(RegistryState state, Subject subject) {
        return state.versions().isLive(subject.toString()) || Scopes.isConfigured(state, subject);
    }
}
