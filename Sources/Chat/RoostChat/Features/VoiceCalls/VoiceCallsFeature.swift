package import RoostCore
package import RoostModel

/// Lets two users hold a voice call. While a call lasts, it is a row in the partition of their direct conversation, and
/// afterwards it is a message.
///
/// Starting, accepting and ending are log entries, so the first of two devices that accept wins, and a ring leaves a
/// missed call even if its caller and its leader vanish together. Heartbeats and signals go straight from node to node.
/// So while the partition has no majority, media and signals go on, but nobody can accept or hang up. A call belongs to
/// devices, and does not end when a socket closes.
///
/// Only the server can set the message's extension. The message type `call` is not reserved, because applications may
/// already use it.
enum VoiceCallsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        StartCallCommand.self, ActOnCallCommand.self, TimeOutCallCommand.self, ForgetCallCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [VoiceCallRead.self]
    static let rows: [any TableRow.Type] = [VoiceCall.self]
    static let extensions: [any MessageExtension.Type] = [CallMessageExtension.self]
}

/// Returns a call as it is now. The result is nil if there is no such call, or the user may not know of it.
package struct VoiceCallRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var key: VoiceCall.Key
    package var user: UserID

    package init(_ key: VoiceCall.Key, for user: UserID) {
        self.key = key
        self.user = user
    }

    static var tag: UInt8 { 230 }
    var home: HomePartition { .of(key.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.user) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<VoiceCall?> {
        .answer(
            replica.state.voiceCalls(in: key.conversation).first { $0.goesBy(key.id) && $0.audience.contains(user) })
    }
}
