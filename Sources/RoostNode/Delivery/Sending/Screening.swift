import RoostChat
internal import RoostModel

/// Takes a send past the node's features before it is proposed. The first refusal ends it.
final class Screening: NodePart {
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

    private struct Job: Sendable {
        /// The send before any feature has completed it.
        let original: SendCommand
        let deadline: UInt64?
        let done: Completion
    }

    let life: NodeLife
    private let leaders: LeaderCalls
    private let features: [any NodeFeature]

    init(_ life: NodeLife, _ leaders: LeaderCalls, by features: [any NodeFeature]) {
        self.life = life
        self.leaders = leaders
        self.features = features
    }

    static func of(_ node: isolated Node) -> Screening { node.features.screening }

    /// - Parameter deadline: for the answer of the conversation's leader, on the node's clock.
    func screen(_ send: SendCommand, deadline: UInt64? = nil, _ done: @escaping Completion) {
        pass(send, .complete, Job(original: send, deadline: deadline, done: done))
    }

    private func pass(_ send: SendCommand, _ stage: Stage, from place: Int = 0, _ job: Job) {
        if place < features.count {
            let next: Completion = callback { screening, verdict in
                guard case .accept(let send) = verdict else { return job.done(verdict) }
                screening.pass(send, stage, from: place + 1, job)
            }
            return features[place].screen(send, at: stage, next)
        }
        switch stage {
        case .complete where needsPreview(send): askLeader(about: send, job)
        case .judge: pass(send, .admit, job)
        case .complete, .admit: job.done(.accept(send))
        }
    }

    /// A preview costs a round trip. A send does without it if it is complete, and there is nothing to judge or admit.
    private func needsPreview(_ send: SendCommand) -> Bool {
        context.judgingTime != nil || send.details?.usedFiles.isEmpty == false || send.refusalByExtensions != nil
    }

    /// Without this, a message that is sent again after a lost answer could be reported as rejected although everybody
    /// has it.
    private func askLeader(about send: SendCommand, _ job: Job) {
        leaders.ask(
            SendPreviewRead(send), deadline: job.deadline,
            callback { screening, answer in
                guard case .success(let preview) = answer else { return job.done(.settled(.rejected(.unavailable))) }
                // The read does not carry `originalHash`, so such a send must be compared as its sender wrote it.
                if preview.result == .rejected(.idReused), send.originalHash != job.original.originalHash {
                    return screening.askLeader(about: job.original, job)
                }
                if let result = preview.result { return job.done(.settled(result)) }
                screening.pass(send, .judge(preview), job)
            })
    }
}

extension SendCommand {
    /// An extension must complete it, or it brings content and all content is judged.
    func needsScreening(_ context: NodeContext) -> Bool {
        (context.judgingTime != nil || needsCompletion)
            && (change == nil || change?.kind == .edit) && importedTime == nil
    }
}
