import Logging
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Parses the client's frames, and passes each to the code that handles its kind.
extension Device {
    func handle(_ frame: ByteBuffer) {
        context.counters.framesReceived.increment()
        do throws(FrameError) {
            let frame = try ClientFrame(
                parsing: frame, contentLimit: context.configuration.limits.maxContent, userID: context.userID)
            noteActivity(frame)
            switch frame {
            case .ack(let ack):
                if !acknowledge(ack.n) {
                    refuse(.invalidField, "n: \(ack.n) is above the last delivery sent, \(window.lastNumber)", id: nil)
                }
            case .send(let send):
                if send.details?.thread != nil { activity.noteThreads() }
                handle(send)
            case .subscribe(let subscription): user.onCore { $0.subscribe(self, to: subscription) }
            case .token(let token): renew(token)
            case .signal(let signal): handle(signal)
            case .change(let change): handle(change)
            case .focus(let shown): activity.show(shown.conversation)
            case .read(let mark): markRead(mark)
            case .call(let request): node.onCore { $0.features.switchboard.handle(request, from: self) }
            case .overview(let asked): handle(asked)
            case .describe(let asked): describeWithMembers(asked.conversation)
            case .ping: write(ByteBuffer(staticString: #"{"op":"pong"}"#))
            }
        } catch {
            context.counters.framesRejected.increment()
            refuse(error.code, error.detail, id: error.id)
        }
    }

    func refuse(_ code: ErrorCode, _ detail: String, id: MessageID?, retryAfter: UInt32? = nil) {
        refuse(with: ServerError(code: code, detail: detail, retryAfterMilliseconds: retryAfter, id: id))
    }

    func refuse(with error: ServerError) {
        trace("refused", error.id, ["code": "\(error.codeText)"])
        write(error)
    }

    // MARK: Read marks

    /// Handles a read mark. Like acknowledgements, the marks of all sessions are gathered and committed in batches.
    private func markRead(_ mark: ClientRead) {
        let advance = CursorAdvance(user: request.user, device: .reader, conversation: mark.conversation, seq: mark.seq)
        if mark.thread != nil || mark.includesThreads { activity.noteThreads() }
        if mark.isOfMainLine { activity.note(advance, now: context.clock.now()) }
        node.onCore { [knowsThreads = activity.knowsThreads] in
            if mark.isOfMainLine { $0.acks.note(advance) }
            for feature in $0.features.all { feature.noteRead(mark, by: advance.user, knowsThreads: knowsThreads) }
        }
    }

    /// Sends the session's recent read marks for the partition again, because a fault may have lost them. Call this
    /// method when the session has subscribed to the partition, for the first time or after a fault.
    func repeatReadMarks(in partition: PartitionID) {
        for mark in activity.recentReadMarks(now: context.clock.now())
        where context.partition(of: mark.conversation) == partition {
            node.onCore { $0.acks.note(mark) }
        }
    }
}
