internal import NIOCore
public import RoostCore
package import RoostModel
internal import RoostProtocol

extension VoiceCall {
    /// The message that the server writes in the caller's name.
    func message(_ summary: CallSummary, order: SendOrder) -> SendCommand {
        var details = MessageDetails(isSilent: !summary.isMissed)
        details.call = summary
        return SendCommand(
            conversation: key.conversation, peer: callee, sender: caller.user, device: .server, id: key.id,
            type: CallSummary.type, content: JSONText { $0.value(summary.text) }.bytes, order: order, details: details)
    }
}

enum CallMessageExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [CallSummary.self] }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard send.change == nil, let summary = send.details?.call else { return }
        // A client that knows nothing of calls counts the message, until it is told the server's count.
        guard !summary.isMissed, let callee = send.peer, state.canRead(callee, send.conversation, row.seq) else {
            return
        }
        output.news.append((send.conversation, [callee]))
    }

    /// An edit could make the text say something else than what happened.
    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        change.change?.kind == .edit && message.details?.call != nil ? .notEditable : nil
    }
}

extension CallSummary.Outcome: WireTag {}

extension CallSummary: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.outcome, $0.isVideo, $0.duration, WidenedFlag($0.isErased, $0.hasFailed, unless: false)) }) {
            var summary = CallSummary($0, isVideo: $1, duration: $2)
            (summary.isErased, summary.hasFailed) = ($3.first, $3.second == true)
            return summary
        }
    }
}
