package import RoostCore
package import RoostModel

/// Lets two users hold a voice call. While a call lasts, it is a row in the partition of their direct conversation, and
/// afterwards it is a message. See docs/internals/decisions/0055-calls.md.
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
