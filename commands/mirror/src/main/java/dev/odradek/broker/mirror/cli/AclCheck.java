package dev.odradek.broker.mirror.cli;

/// Warns if the target does not protect the mirrors as the source protects its topics.
record AclCheck(BlockingCluster source, BlockingCluster target, Problems warnings) {
    void run() {
        RemoteAcls originals = RemoteAcls.read(source);
        if (!originals.hasAuthorizer() || (originals.isReadable() && originals.acls().isEmpty())) {
            return;
        }
        RemoteAcls copies = RemoteAcls.read(target);
        if (!originals.isReadable()) {
            warnings.add(originals.failure(source) + ". The target may lack them");
        }
        if (!copies.hasAuthorizer()) {
            warnings.add(
                    "The source %s ACLs, but the target has no authorizer, so any client can read the mirrors. Set authorizer.class.name in the target, then copy the ACLs with the command 'acls'"
                            .formatted(originals.isReadable() ? "has" : "may have"));
        } else if (!copies.isReadable()) {
            warnings.add(copies.failure(target) + ". It may lack the ACLs of the source");
        } else if (!originals.missingFrom(copies).isEmpty()) {
            warnings.add(
                    "The target lacks %s of the source's %s ACLs. Copy them with the command 'acls' before the records"
                            .formatted(
                                    originals.missingFrom(copies).size(), originals.acls().size()));
        }
    }
}
