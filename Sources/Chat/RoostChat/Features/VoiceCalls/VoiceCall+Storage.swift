internal import NIOCore
package import RoostCore
package import RoostModel

/// A voice call is stored as a row in the partition of its conversation.
extension VoiceCall: SortedRow {
    package static let table: CheckedTable = CheckedTable(
        60, "voice_calls", key: ["partition", "conversation", "id"], values: ["record"])

    package var keyCells: [Cell] { [.id(key.conversation), .id(key.id)] }
    package var valueCells: [Cell] { [.blob(encoded)] }

    package init(columns row: some StoredColumns) throws { self = try row.decoded(3) }

    package func precedes(_ other: Self) -> Bool {
        (key.conversation, key.id) < (other.key.conversation, other.key.id)
    }
}

extension PartitionState {
    /// The voice calls that ring, are active or have just ended, sorted by conversation.
    package var voiceCalls: [VoiceCall] { resident[VoiceCall.self].rows }

    func voiceCalls(in conversation: ConversationID) -> ArraySlice<VoiceCall> {
        let all = voiceCalls
        return all[all.lowerBound { $0.key.conversation < conversation }...].prefix {
            $0.key.conversation == conversation
        }
    }

    func voiceCall(_ key: VoiceCall.Key) -> VoiceCall? { voiceCalls(in: key.conversation).first { $0.key == key } }
}

extension VoiceCall: WireRecord, BinaryCodable {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.key, $0.caller, $0.callee, $0.isVideo, $0.isHidden, $0.startedAt, $0.answer, $0.end) }) {
            var call = VoiceCall($0, from: $1, to: $2, isVideo: $3, at: $5)
            call.isHidden = $4
            call.answer = $6
            call.end = $7
            return call
        }
    }
}

extension VoiceCall.Key: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.conversation) }, Self.init(_:in:)) }
}

extension VoiceCall.Party: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device) }, Self.init(_:on:)) }
}

extension VoiceCall.Answer: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.id, $0.at) }, Self.init(on:id:at:)) }
}

extension VoiceCall.End: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.outcome, $0.at) }, Self.init(_:at:)) }
}
