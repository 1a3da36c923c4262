import NIOCore
internal import RoostCore
internal import RoostModel

/// Works around a race in the code that Swift 6.3 generates.
///
/// The runtime creates a generic type's metadata when the type is first used. If a second thread needs one of its
/// conditional conformances at that moment, it caches the unfinished metadata, whose size is still 0. Binding a value
/// of the type then overwrites the stack.
enum OptionalMetadata {
    /// Creates the metadata of every optional type that is bound to a statement. Call it before the readers start.
    static func complete() {
        let types: [Any.Type] = [
            UserID?.self, ConversationID?.self, Int64?.self, UInt64?.self, String?.self, ByteBuffer?.self,
        ]
        // Describing a type keeps the optimiser from dropping it.
        for type in types { _ = String(describing: type) }
    }
}
