package dev.odradek.broker.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.HexFormat;

/// Common certificate key types, each with a signature algorithm.
public enum TestKey {
    P_256("EC", 256, "SHA256withECDSA", "300a06082a8648ce3d040302"),
    P_384("EC", 384, "SHA384withECDSA", "300a06082a8648ce3d040303"),
    P_521("EC", 521, "SHA512withECDSA", "300a06082a8648ce3d040304"),
    RSA("RSA", 2048, "SHA256withRSA", "300d06092a864886f70d01010b0500"),
    RSA_SHA1("RSA", 2048, "SHA1withRSA", "300d06092a864886f70d0101050500"),
    RSA_PSS(
            "RSASSA-PSS",
            2048,
            "RSASSA-PSS",
            "304106092a864886f70d01010a3034a00f300d06096086480165030402010500a11c301a06092a8648"
                    + "86f70d010108300d06096086480165030402010500a203020120"),
    ED25519("Ed25519", 255, "Ed25519", "300506032b6570"),
    ED448("Ed448", 448, "Ed448", "300506032b6571");

    private final String algorithm;
    private final int bits;
    private final String signature;
    private final String signatureIdentifier;

    TestKey(String algorithm, int bits, String signature, String signatureIdentifier) {
        this.algorithm = algorithm;
        this.bits = bits;
        this.signature = signature;
        this.signatureIdentifier = signatureIdentifier;
    }

    KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns the DER-encoded AlgorithmIdentifier of the signature.
    byte[] signatureIdentifier() {
        return HexFormat.of().parseHex(signatureIdentifier);
    }

    byte[] sign(PrivateKey key, byte[] content) throws GeneralSecurityException {
        Signature signer = Signature.getInstance(signature);
        if (this == RSA_PSS) {
            signer.setParameter(
                    new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        }
        signer.initSign(key);
        signer.update(content);
        return signer.sign();
    }
}
