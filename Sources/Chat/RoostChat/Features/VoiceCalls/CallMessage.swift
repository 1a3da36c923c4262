internal import NIOCore
public import RoostCore
package import RoostModel
internal import RoostProtocol

extension VoiceCall {
    /// Returns the message that records this voice call in its conversation. The server sends it in the caller's name.
    func message(_ summary: CallSummary, order: SendOrder) -> SendCommand {
        var details = MessageDetails(isSilent: !summary.isMissed)
        details.call = summary
        return SendCommand(
            conversation: key.conversation, peer: callee, sender: caller.user, device: .server, id: key.id,
            type: CallSummary.type, content: JSONText { $0.value(summary.text) }.bytes, order: order, details: details)
    }
}

/// Adds the summary of a voice call to a message. In this file, "call" means a voice call.
enum CallMessageExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [CallSummary.self] }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard send.change == nil, let summary = send.details?.call else { return }
        // Only a missed call is unread. A client that knows nothing of calls counts the message of any other call too,
        // so the callee's sessions are sent the server's count.
        guard !summary.isMissed, let callee = send.peer, state.canRead(callee, send.conversation, row.seq) else {
            return
        }
        output.news.append((send.conversation, [callee]))
    }

    /// Refuses to edit a call's message, because the text could then say something other than what happened.
    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        change.change?.kind == .edit && message.details?.call != nil ? .notEditable : nil
    }
}

extension CallSummary.Outcome: WireTag {}

extension CallSummary: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.outcome, $0.isVideo, $0.duration, WidenedFlag($0.isErased, $0.hasFailed, unless: false)) }) {
            var summary = CallSummary($0, isVideo: $1, duration: $2)
            summary.isErased = $3.first
            summary.hasFailed = $3.second == true
            return summary
        }
    }
}
