package import Logging
import RoostChat
import RoostCore
import RoostModel
package import RoostProtocol

extension TraceParent {
    /// That of the HTTP call which this task serves.
    @TaskLocal package static var current: TraceParent?

    package func log(_ step: String, _ details: Logger.Metadata, to logger: Logger) {
        let ids: Logger.Metadata = ["trace_id": "\(traceID)", "span_id": "\(spanID)"]
        logger.info("trace: \(step)", metadata: details.merging(ids) { $1 })
    }
}

/// The ingress tells all nodes which message to look out for, and each logs what it does with it. The notice takes one
/// hop and the message a commit, so the notice normally arrives first.
final class Tracer: NodePart {
    private static let traceMilliseconds = 15_000

    let life: NodeLife
    private let links: Links
    private var traces = TraceTable()

    init(_ life: NodeLife, _ links: Links) { (self.life, self.links) = (life, links) }
    static func of(_ node: isolated Node) -> Tracer { node.tracer }

    func begin(_ message: TracedMessage) {
        if !traces.contains(message) {
            guard traces.budget.admits(message.sender, now: context.clock.now()) else { return }
            received(message)
            links.broadcast(control: .trace(message))
        }
        trace("received", message.id, from: message.sender, ["user_id": "\(message.sender)"])
    }

    func received(_ message: TracedMessage) {
        guard traces.insert(message) else { return }
        schedule(afterMilliseconds: Self.traceMilliseconds) { $0.traces.remove(message) }
    }

    func applied(_ committed: [CommittedMessage], in partition: PartitionID, asLeader: Bool) {
        guard !traces.isEmpty else { return }
        for item in committed {
            trace(
                "applied", item.message.id, from: item.message.sender,
                ["partition": "\(partition)", "index": "\(item.index)", "role": asLeader ? "leader" : "follower"])
        }
    }

    func trace(_ step: String, _ id: MessageID, from sender: UserID, _ details: @autoclosure () -> Logger.Metadata) {
        guard !traces.isEmpty, let parent = traces.takeLine(step, id, from: sender) else { return }
        parent.log(step, details().merging(["message_id": "\(id)"]) { $1 }, to: context.logger)
    }
}

extension Device {
    func beginTrace(_ parent: TraceParent?, of id: MessageID?) {
        guard let parent, let id else { return }
        activity.noteTrace()
        node.onCore { [request] in $0.tracer.begin(TracedMessage(parent, sender: request.user, id: id)) }
    }

    func trace(_ step: String, _ id: MessageID?, _ details: @autoclosure @Sendable () -> Logger.Metadata) {
        guard activity.hasTraced, let id else { return }
        node.onCore { [request] in $0.tracer.trace(step, id, from: request.user, details()) }
    }
}
