import NIOCore
import RoostChat
import RoostModel

/// Takes a send past the node's features before it is proposed. The first refusal ends it.
struct Screening: Sendable {
    enum Stage: Sendable {
        /// Fill in what the sender only refers to, so that it can be judged.
        case complete
        /// The conversation's leader would accept it as a new message.
        case judge(SendPreview)
        /// Nobody objects. What is done only now is not done for a refused send.
        case admit
    }

    enum Verdict: Sendable {
        /// It goes on in this form.
        case accept(SendCommand)
        case reject(Rejection, detail: String)
        /// It was not judged: it repeats an accepted one, would be refused anyway, or must be tried again.
        case settled(CommandResult)
    }

    typealias Completion = @Sendable (Verdict) -> Void

    private let node: Node
    private let deadline: UInt64?
    private let done: Completion

    /// - Parameter deadline: for the answer of the conversation's leader, on the node's clock.
    static func screen(_ send: SendCommand, at node: Node, deadline: UInt64? = nil, _ done: @escaping Completion) {
        Screening(node: node, deadline: deadline, done: done).pass(send, .complete)
    }

    private func pass(_ send: SendCommand, _ stage: Stage, from place: Int = 0) {
        let features = node.onCore { $0.features.all }
        guard place < features.count else { return passed(send, stage) }
        features[place].screen(send, at: stage) { verdict in
            guard case .accept(let send) = verdict else { return done(verdict) }
            pass(send, stage, from: place + 1)
        }
    }

    private func passed(_ send: SendCommand, _ stage: Stage) {
        switch stage {
        case .complete: askLeader(about: send)
        case .judge: pass(send, .admit)
        case .admit: done(.accept(send))
        }
    }

    /// Without this, a message that is sent again after a lost answer could be reported as rejected although everybody
    /// has it.
    private func askLeader(about send: SendCommand) {
        node.onCore {
            _ = $0.leaders.ask(SendPreviewRead(send), deadline: deadline) { answer in
                guard case .success(let preview) = answer else { return done(.settled(.rejected(.unavailable))) }
                if let result = preview.result { return done(.settled(result)) }
                pass(send, .judge(preview))
            }
        }
    }
}

extension SendCommand {
    /// It has attachments, or brings content and all content is judged.
    func needsScreening(_ context: NodeContext) -> Bool {
        (context.judgingTime != nil || details?.attachments.isEmpty == false)
            && (change == nil || change?.kind == .edit) && importedTime == nil
    }
}
