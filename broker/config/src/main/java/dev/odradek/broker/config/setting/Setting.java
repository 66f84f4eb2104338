package dev.odradek.broker.config.setting;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of one setting.
///
/// @param <T> the value type, see [SettingType]; nullable if the setting has no default
public final class Setting<T extends @Nullable Object> {
    private final Scope scope;
    private final String name;
    private final SettingType type;
    private final @Nullable Object defaultValue;
    private final boolean required;
    private final Bounds bounds;
    private final Unit unit;
    private final UpdateMode mode;
    private final Importance importance;
    private final SupportLevel supportLevel;
    private final String noEffectReason;
    private final boolean internal;
    private final @Nullable Object whenUnreadable;
    private final @Nullable T whenNotPositive;
    private final List<Synonym> synonyms;
    private final String doc;

    Setting(SettingBuilder<T> draft, String doc) {
        this.scope = draft.scope;
        this.name = draft.name;
        this.type = draft.type;
        this.defaultValue = draft.defaultValue;
        this.required = draft.required;
        this.bounds = draft.bounds;
        this.unit = draft.unit;
        this.mode = draft.mode;
        this.importance = draft.importance;
        this.supportLevel = draft.supportLevel;
        this.noEffectReason = draft.noEffectReason;
        this.internal = draft.internal;
        this.whenUnreadable = draft.whenUnreadable;
        this.whenNotPositive = draft.whenNotPositive;
        this.synonyms = List.copyOf(draft.synonyms);
        this.doc = doc;
    }

    /// The scope of the setting. Names are unique within a scope.
    public Scope scope() {
        return scope;
    }

    public String name() {
        return name;
    }

    public SettingType type() {
        return type;
    }

    /// The default value; null if the setting has no default or is required.
    @SuppressWarnings({"unchecked", "NullAway"}) // SettingTable passes a default of type T
    public T defaultValue() {
        return (T) defaultValue;
    }

    /// Whether the properties file must contain the setting.
    public boolean isRequired() {
        return required;
    }

    public Bounds bounds() {
        return bounds;
    }

    /// The unit of a numeric value.
    public Unit unit() {
        return unit;
    }

    /// The level at which the setting can be updated dynamically.
    public UpdateMode mode() {
        return mode;
    }

    public Importance importance() {
        return importance;
    }

    /// The extent to which this broker implements the setting.
    public SupportLevel supportLevel() {
        return supportLevel;
    }

    /// Returns why a setting of level [SupportLevel#NO_EFFECT] has no effect; empty for the others.
    public String noEffectReason() {
        return noEffectReason;
    }

    /// Whether the setting is for tests and developers, and is hidden from DescribeConfigs unless
    /// it is set.
    public boolean isInternal() {
        return internal;
    }

    /// Whether the value is a secret that must not appear in responses or messages.
    public boolean isSensitive() {
        return type == SettingType.PASSWORD;
    }

    /// The broker settings that supply the default, in order of precedence; empty for broker
    /// settings.
    public List<Synonym> synonyms() {
        return synonyms;
    }

    /// The description for DescribeConfigs and the settings reference.
    public String doc() {
        return doc;
    }

    /// Describes the valid values, such as `a 32-bit integer, at least 1`.
    public String validValues() {
        String rule = bounds.rule();
        return rule.isEmpty() ? type.noun() : type.noun() + ", " + rule;
    }

    /// Parses and validates a value.
    ///
    /// @throws InvalidSettingException if the value has the wrong type or is out of bounds
    @SuppressWarnings("unchecked") // SettingType parses to a value of type T
    public T parse(String text) {
        Object value = tryParse(text);
        if (value == null) {
            throw new InvalidSettingException(invalidValueMessage(text));
        }
        return (T) value;
    }

    /// Parses a value; returns null if it has the wrong type or is out of bounds.
    public @Nullable Object tryParse(String text) {
        Object value = type.parse(text);
        Object normalized = value == null ? null : bounds.normalize(value);
        return normalized == null || !bounds.accepts(normalized) ? null : normalized;
    }

    /// Returns the value to use for an invalid stored text: the nearest number within the bounds,
    /// or else a value that deletes no records, or else null.
    public @Nullable Object fallbackFor(String text) {
        Object outside = type.parse(text);
        Object nearest = outside == null ? null : bounds.nearest(outside);
        return nearest == null ? whenUnreadable : type.parse(nearest.toString());
    }

    /// The substitute for a value of 0 or less; null if such a value is used as it is.
    public @Nullable T whenNotPositive() {
        return whenNotPositive;
    }

    /// Returns the value that a node uses: `configured`, or [its substitute][#whenNotPositive()].
    public T applied(T configured) {
        return whenNotPositive != null
                        && configured instanceof Number number
                        && number.doubleValue() <= 0
                ? whenNotPositive
                : configured;
    }

    /// Returns whether a value of the right type is within the bounds.
    boolean accepts(Object value) {
        return bounds.accepts(value);
    }

    /// Returns the error message for an invalid value.
    public String invalidValueMessage(String text) {
        String shown = isSensitive() ? Password.HIDDEN : text;
        return "Invalid value "
                + shown
                + " for configuration "
                + name
                + ": must be "
                + validValues();
    }

    @Override
    public String toString() {
        return name;
    }
}
