/// Registers the commands, reads and tables of API keys, and of the keys that sign tokens.
enum KeysFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeAPIKeysCommand.self, SigningKey.self, ActivateSigningKeyCommand.self, RemoveSigningKeyCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [SigningKeysRead.self, APIKeysRead.self, KeysHeldRead.self]
    static let rows: [any TableRow.Type] = [SigningKey.self, APIKeyList.self]
}
