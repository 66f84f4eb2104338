package dev.odradek.broker.config.setting;

import dev.odradek.base.check.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The builder of a setting. [#doc] completes the setting and adds it to its table.
public final class SettingBuilder<T extends @Nullable Object> {
    final SettingTable table;
    final Scope scope;
    final String name;
    final SettingType type;
    final @Nullable Object defaultValue;
    final List<Synonym> synonyms = new ArrayList<>();
    boolean required;
    Bounds bounds = new Bounds.Any();
    Unit unit = Unit.NONE;
    UpdateMode mode;
    Importance importance = Importance.MEDIUM;
    SupportLevel supportLevel = SupportLevel.SUPPORTED;
    String noEffectReason = "";
    boolean internal;
    @Nullable Object whenUnreadable;
    @Nullable T whenNotPositive;

    SettingBuilder(
            SettingTable table, String name, SettingType type, @Nullable Object defaultValue) {
        this.table = table;
        this.scope = table.scope();
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.mode = scope == Scope.BROKER ? UpdateMode.READ_ONLY : UpdateMode.PER_ENTITY;
    }

    SettingBuilder<T> required() {
        required = true;
        return this;
    }

    public SettingBuilder<T> atLeast(Number min) {
        return within(new Bounds.AtLeast(min));
    }

    public SettingBuilder<T> between(Number min, Number max) {
        return within(new Bounds.Between(min, max));
    }

    public SettingBuilder<T> oneOf(String... words) {
        return within(new Bounds.OneOf(List.of(words), true));
    }

    public SettingBuilder<T> oneOfInAnyCase(String... words) {
        return within(new Bounds.OneOf(List.of(words), false));
    }

    /// Requires a list without empty entries, restricted to `words` if any are given. Duplicates
    /// are dropped.
    public SettingBuilder<T> distinct(String... words) {
        return within(new Bounds.Distinct(List.of(words), true));
    }

    /// Like [#distinct], and also requires at least one entry.
    public SettingBuilder<T> distinctNonEmpty(String... words) {
        return within(new Bounds.Distinct(List.of(words), false));
    }

    public SettingBuilder<T> nonEmpty() {
        return within(new Bounds.NonEmptyText());
    }

    public SettingBuilder<T> within(Bounds bounds) {
        this.bounds = bounds;
        return this;
    }

    public SettingBuilder<T> in(Unit unit) {
        this.unit = unit;
        return this;
    }

    public SettingBuilder<T> perBroker() {
        mode = UpdateMode.PER_BROKER;
        return this;
    }

    public SettingBuilder<T> clusterWide() {
        mode = UpdateMode.CLUSTER_WIDE;
        return this;
    }

    public SettingBuilder<T> high() {
        importance = Importance.HIGH;
        return this;
    }

    public SettingBuilder<T> low() {
        importance = Importance.LOW;
        return this;
    }

    public SettingBuilder<T> forNewListeners() {
        supportLevel = SupportLevel.FOR_NEW_LISTENERS;
        return this;
    }

    /// @param reason completes the sentence "The setting has no effect because ..."
    public SettingBuilder<T> noEffect(String reason) {
        supportLevel = SupportLevel.NO_EFFECT;
        noEffectReason = reason;
        return this;
    }

    public SettingBuilder<T> forControllers() {
        supportLevel = SupportLevel.FOR_CONTROLLERS;
        return this;
    }

    public SettingBuilder<T> forSaslListeners() {
        supportLevel = SupportLevel.FOR_SASL_LISTENERS;
        return this;
    }

    public SettingBuilder<T> forTlsListeners() {
        supportLevel = SupportLevel.FOR_TLS_LISTENERS;
        return this;
    }

    public SettingBuilder<T> internal() {
        internal = true;
        return this;
    }

    /// Sets the fallback for a stored text that cannot be parsed, for settings where any other
    /// value could delete records.
    public SettingBuilder<T> whenUnreadable(Object value) {
        whenUnreadable = value;
        return this;
    }

    /// Sets the value that a node uses instead of 0 or less, for a broker setting where such a
    /// value is valid but would make a task spin, stall or always time out. A bound would reject
    /// files that Kafka starts with, and a floor would change small positive values.
    public SettingBuilder<T> whenNotPositive(T substitute) {
        Invariant.check(scope == Scope.BROKER, "only BrokerConfig applies substitutes");
        whenNotPositive = substitute;
        return this;
    }

    public SettingBuilder<T> orFrom(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, 1));
        return this;
    }

    public SettingBuilder<T> orFromMinutes(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, TimeUnit.MINUTES.toMillis(1)));
        return this;
    }

    public SettingBuilder<T> orFromHours(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, TimeUnit.HOURS.toMillis(1)));
        return this;
    }

    /// Sets the description, and completes the setting.
    public Setting<T> doc(String line) {
        var setting = new Setting<>(this, line);
        table.add(setting);
        return setting;
    }
}
