import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.server.quota.*;

/// A quota callback that PluginReleasesIT compiles against the reference release. It uses a moved
/// class under its new name, and omits `updateClusterMetadata`, which 4.3 requires.
public class Current implements ClientQuotaCallback {
    public void configure(Map<String, ?> configs) {
        System.out.println(Sanitizer.sanitize("Callback started"));
    }

    public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
        return Map.of();
    }

    public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
        return null;
    }

    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

    public boolean quotaResetRequired(ClientQuotaType type) {
        return false;
    }

    public void close() {}
}
