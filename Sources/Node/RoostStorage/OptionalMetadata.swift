import NIOCore
internal import RoostCore
internal import RoostModel

/// Works around a race in the code that Swift 6.3 generates.
///
/// The runtime creates a generic type's metadata when the type is first used. If a second thread needs one of its
/// conditional conformances at that moment, it caches the unfinished metadata, whose size is still 0. Binding a value
/// of the type then overwrites the stack.
enum OptionalMetadata {
    /// Creates the metadata of every optional type that is bound to an SQL statement. Call this method before the
    /// database's reader threads start.
    static func complete() {
        let types: [Any.Type] = [
            UserID?.self, ConversationID?.self, Int64?.self, UInt64?.self, String?.self, ByteBuffer?.self,
        ]
        // Describing each type keeps the optimiser from removing the creation of its metadata.
        for type in types { _ = String(describing: type) }
    }
}
