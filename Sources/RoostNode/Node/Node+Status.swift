package import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostModel

/// Produces this node's status report for operators. Calls back on the core executor.
package typealias StatusWriter = @Sendable (@escaping @Sendable (ByteBuffer) -> Void) -> Void

/// Lets one node collect the status reports of all nodes.
extension Node {
    package func tellStatus(by writer: @escaping StatusWriter) { statusWriter = writer }

    package func status(of node: NodeID) async -> ByteBuffer? {
        guard isReachable(node) else { return nil }
        return await withCheckedContinuation { continuation in
            ask(NodeStatusRead(), of: 0, at: node, deadline: CallDeadline.current) {
                continuation.resume(returning: try? $0.get())
            }
        }
    }

    func tellStatus(_ call: UInt64, _ read: NodeStatusRead, to origin: NodeID) {
        let answer: @Sendable (isolated Node, ReadAnswer) -> Void = {
            $0.send(reply: ReadReply(id: call, outcome: .answered($1)), to: origin)
        }
        guard let statusWriter else { return answer(self, .failure(.unavailable)) }
        statusWriter { [weak self] text in self?.onCore { answer($0, read.answer(text)) } }
    }
}
