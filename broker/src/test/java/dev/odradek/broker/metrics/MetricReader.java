package dev.odradek.broker.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import java.util.List;
import java.util.TreeSet;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/// Reads metrics as JMX does: by the names of their MBeans.
public record MetricReader(Metrics metrics) {
    /// @param bean such as `kafka.log:type=Log,name=Size,topic=orders,partition=0`
    /// @return null when there is no such MBean
    public @Nullable Object read(String bean, String attribute) {
        Metric found = metrics.find(name(bean));
        return found == null ? null : found.read(attribute);
    }

    /// The value of a gauge; null as above.
    public @Nullable Object value(String bean) {
        return read(bean, "Value");
    }

    /// How many events a meter has counted; null as above.
    public @Nullable Object count(String bean) {
        return read(bean, "Count");
    }

    /// The names of all MBeans that `pattern` fits.
    public List<String> names(String pattern) {
        var found = new TreeSet<String>();
        ObjectName wanted = name(pattern);
        metrics.forEach((kind, sources) ->
                sources.forEach(source ->
                        source.forEach((_, values) -> {
                            String bean = kind.beanName(List.of(values));
                            if (wanted.apply(name(bean))) {
                                found.add(bean);
                            }
                        })));
        return List.copyOf(found);
    }

    private static ObjectName name(String text) {
        try {
            return new ObjectName(text);
        } catch (MalformedObjectNameException e) {
            throw new AssertionError(text, e);
        }
    }
}
