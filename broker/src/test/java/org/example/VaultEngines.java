package org.example;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/// A custom TLS engine factory that takes its key and certificate from a setting of its own.
public class VaultEngines extends DefaultSslEngineFactory {
    /// The path of a PEM file.
    public static final String FILE = "vault.file";

    @Override
    public void configure(Map<String, ?> configs) {
        Map<String, Object> all = new HashMap<>(configs);
        all.put("ssl.keystore.type", "PEM");
        all.put("ssl.keystore.location", configs.get(FILE));
        super.configure(all);
    }
}
