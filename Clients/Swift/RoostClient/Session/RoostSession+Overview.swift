internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Asks a node for the overview, which has all that a returning device needs besides its messages.
extension RoostSession {
    /// Returns the node's response, which is an `overview` or an `error` frame. Returns nil if there is no connection, or
    /// the node offers no overview. If the connection is lost meanwhile, this method waits until its task is cancelled.
    func overview(since: String?, people: [UserID]) async -> ByteBuffer? {
        guard machine.isOpen, let connection, connection.offersOverview else { return nil }
        let id = ClientIDs.message()
        let (responses, sink) = AsyncStream.makeStream(of: ByteBuffer.self, bufferingPolicy: .bufferingNewest(1))
        connection.awaitedOverview = (id, sink)
        connection.write([ClientOverview(id: id, since: since, people: people).text])
        for await response in responses { return response }
        return nil
    }
}

extension SessionConnection {
    /// Passes a frame on to the task that waits for the overview. Returns false if the frame is no response to that.
    func takeOverview(_ frame: ByteBuffer, as event: ConnectionMachine.Event?) -> Bool {
        switch event {
        case .received(.welcome(let welcome))?:
            offersOverview = welcome.features.contains("overview")
            return false
        case .received(.error(let error))? where error.id != nil && error.id == awaitedOverview?.id: break
        case .received(.unknown(op: "overview"))?: break
        default: return false
        }
        awaitedOverview.take()?.sink.yield(frame)
        return true
    }
}
