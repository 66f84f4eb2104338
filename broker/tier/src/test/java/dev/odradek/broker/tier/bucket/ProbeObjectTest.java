package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.wire.codec.Uuid;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeObjectTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final List<String> SETTINGS =
            List.of(
                    "key.prefix=secret/",
                    "key.prefix.mask=true",
                    "upload.verification.enabled=false");

    @Test
    void isNoSegmentAndLeavesOtherObjectsAlone() throws Exception {
        var objects = new RecordingObjects();
        objects.objects.put("secret/other", new byte[1]);
        BucketStore store = objects.store(SETTINGS);
        ProbeObject probe = store.probeObject(ID);

        probe.write();
        probe.read();
        probe.find();
        assertThat(objects.objects).containsKey("secret/" + probe.name());
        var segments = new ArrayList<ListedSegment>();
        store.forEachSegment("secret/", segments::add, _ -> {});
        assertThat(segments).isEmpty();

        probe.delete();
        assertThat(objects.objects).containsOnlyKeys("secret/other");
    }

    @Test
    void detectsAnAlteredUploadWithoutRevealingThePrefix() throws Exception {
        var objects = new RecordingObjects();
        ProbeObject probe = objects.store(SETTINGS).probeObject(ID);
        probe.write();
        objects.content(probe.name())[0] ^= 1;

        assertThat(failure(Kind.MISCONFIGURED, probe::read))
                .contains("other bytes")
                .doesNotContain("secret");
    }

    @Test
    void detectsAStoreThatDoesNotListItsObjects() throws Exception {
        var objects =
                new RecordingObjects() {
                    @Override
                    public List<String> list(String prefix, String after, int limit) {
                        return List.of();
                    }
                };
        ProbeObject probe = objects.store(SETTINGS).probeObject(ID);
        probe.write();

        assertThat(failure(Kind.MISCONFIGURED, probe::find))
                .contains("does not list it")
                .doesNotContain("secret");
    }

    @Test
    void detectsAStoreThatIgnoresRanges() throws Exception {
        var objects =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes)
                            throws StoreException {
                        return super.get(key, 0, sizeBytes);
                    }
                };
        ProbeObject probe = objects.store(SETTINGS).probeObject(ID);
        probe.write();

        assertThat(failure(Kind.MISCONFIGURED, probe::read)).contains("range");
    }
}
