enum ClusterFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        SigningKeysRead.self, APIKeysRead.self, KeysHeldRead.self, NodeStatusRead.self, RingRead.self, VotersRead.self,
        ReplicaRead.self,
    ]
}
