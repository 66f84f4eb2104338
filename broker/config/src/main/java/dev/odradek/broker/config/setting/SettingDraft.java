package dev.odradek.broker.config.setting;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The builder of a setting. [#doc] completes the setting and adds it to its table.
public final class SettingDraft<T extends @Nullable Object> {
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
    Standing standing = Standing.ACTED_ON;
    boolean internal;
    @Nullable Object whenUnreadable;

    SettingDraft(SettingTable table, String name, SettingType type, @Nullable Object defaultValue) {
        this.table = table;
        this.scope = table.scope();
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.mode = scope == Scope.BROKER ? UpdateMode.READ_ONLY : UpdateMode.PER_ENTITY;
    }

    SettingDraft<T> required() {
        required = true;
        return this;
    }

    public SettingDraft<T> atLeast(Number least) {
        return within(new Bounds.AtLeast(least));
    }

    public SettingDraft<T> between(Number least, Number most) {
        return within(new Bounds.Between(least, most));
    }

    public SettingDraft<T> oneOf(String... words) {
        return within(new Bounds.OneOf(List.of(words), true));
    }

    public SettingDraft<T> oneOfInAnyCase(String... words) {
        return within(new Bounds.OneOf(List.of(words), false));
    }

    /// Requires a list without empty entries, restricted to `words` if any are given. Duplicates
    /// are dropped.
    public SettingDraft<T> distinct(String... words) {
        return within(new Bounds.Distinct(List.of(words), true));
    }

    /// Like [#distinct], and also requires at least one entry.
    public SettingDraft<T> distinctNonEmpty(String... words) {
        return within(new Bounds.Distinct(List.of(words), false));
    }

    public SettingDraft<T> nonEmpty() {
        return within(new Bounds.NonEmptyText());
    }

    public SettingDraft<T> within(Bounds bounds) {
        this.bounds = bounds;
        return this;
    }

    public SettingDraft<T> in(Unit unit) {
        this.unit = unit;
        return this;
    }

    public SettingDraft<T> perBroker() {
        mode = UpdateMode.PER_BROKER;
        return this;
    }

    public SettingDraft<T> clusterWide() {
        mode = UpdateMode.CLUSTER_WIDE;
        return this;
    }

    public SettingDraft<T> high() {
        importance = Importance.HIGH;
        return this;
    }

    public SettingDraft<T> low() {
        importance = Importance.LOW;
        return this;
    }

    public SettingDraft<T> atStart() {
        standing = Standing.ACTED_ON_AT_START;
        return this;
    }

    public SettingDraft<T> notYet() {
        standing = Standing.NOT_YET;
        return this;
    }

    public SettingDraft<T> protects() {
        standing = Standing.PROTECTS;
        return this;
    }

    public SettingDraft<T> forControllers() {
        standing = Standing.ACTED_ON_BY_CONTROLLERS;
        return this;
    }

    public SettingDraft<T> forSaslListeners() {
        standing = Standing.FOR_SASL_LISTENERS;
        return this;
    }

    public SettingDraft<T> forTlsListeners() {
        standing = Standing.FOR_TLS_LISTENERS;
        return this;
    }

    public SettingDraft<T> internal() {
        internal = true;
        return this;
    }

    /// Sets the fallback for a stored text that cannot be parsed, for settings where any other
    /// value could delete records.
    public SettingDraft<T> whenUnreadable(Object value) {
        whenUnreadable = value;
        return this;
    }

    public SettingDraft<T> orFrom(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, 1));
        return this;
    }

    public SettingDraft<T> orFromMinutes(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, TimeUnit.MINUTES.toMillis(1)));
        return this;
    }

    public SettingDraft<T> orFromHours(String brokerSetting) {
        synonyms.add(new Synonym(brokerSetting, TimeUnit.HOURS.toMillis(1)));
        return this;
    }

    /// Sets the description, and completes the setting.
    public Setting<T> doc(String line) {
        var setting = new Setting<>(this, line);
        table.enter(setting);
        return setting;
    }
}
