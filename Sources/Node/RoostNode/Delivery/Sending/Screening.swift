import RoostChat
internal import RoostModel

/// Shows a send (a message or an edit) to each of the node's features before it is proposed to the log. The features
/// may complete it or refuse it, in three stages. The first refusal ends the screening.
final class Screening: NodePart {
    enum Stage: Sendable {
        /// The features fill in what the sender only refers to, such as attachments, so that the send can be judged.
        case complete
        /// The features may object to the send. The preview from the conversation's leader has shown that the leader
        /// would accept it as a new message.
        case judge(SendPreview)
        /// No feature has objected. The features now do the work that must not be done for a refused send.
        case admit
    }

    enum Verdict: Sendable {
        /// The send goes on, in the form that the features have given it.
        case accept(SendCommand)
        case reject(Rejection, detail: String)
        /// The send has this result without being judged: it repeats an accepted send, would be refused anyway, or must
        /// be tried again.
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

    /// Screens a send, and calls `done` with the verdict.
    /// - Parameter deadline: the time on the node's clock until which to wait for the conversation's leader.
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

    /// Returns whether the leader must be asked for a preview of what it would do with the send. That costs a round
    /// trip, so it is skipped if the send is complete, and no feature has anything to judge or admit.
    private func needsPreview(_ send: SendCommand) -> Bool {
        context.judgingTime != nil || send.details?.usedFiles.isEmpty == false || send.refusalByExtensions != nil
    }

    /// Asks the conversation's leader for a preview. Without it, a message that is sent again after a lost response
    /// could be judged again and reported as rejected, although everybody has already received it.
    private func askLeader(about send: SendCommand, _ job: Job) {
        leaders.ask(
            SendPreviewRead(send), deadline: job.deadline,
            callback { screening, outcome in
                guard case .success(let preview) = outcome else { return job.done(.settled(.rejected(.unavailable))) }
                // If a feature has replaced the content, `originalHash` identifies what the sender wrote. The read does
                // not carry that hash, so a retry looks like a reused id, and must be compared again in its original
                // form.
                if preview.result == .rejected(.idReused), send.originalHash != job.original.originalHash {
                    return screening.askLeader(about: job.original, job)
                }
                if let result = preview.result { return job.done(.settled(result)) }
                screening.pass(send, .judge(preview), job)
            })
    }
}

extension SendCommand {
    /// Returns whether the send must be screened: either a feature must complete it, or the application's server judges
    /// all new content. Imported messages, and changes other than edits, are never screened.
    func needsScreening(_ context: NodeContext) -> Bool {
        (context.judgingTime != nil || needsCompletion)
            && (change == nil || change?.kind == .edit) && importedTime == nil
    }
}
