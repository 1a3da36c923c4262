import NIOCore
import RoostClient
import RoostModel
import Synchronization

/// A WebSocket that sends any frames and ignores the answers.
final class HostileSession: WebSocketDelegate, Sendable {
    private let channel = Mutex<(any Channel)?>(nil)
    private let heard = Atomic<Int>(0)

    /// Frames of any kind that the node has sent.
    var answers: Int { heard.load(ordering: .relaxed) }

    static func message(to conversation: ConversationID, bytes: Int) -> ByteBuffer {
        let content = String(repeating: "x", count: bytes)
        return ByteBuffer(string: #"{"op":"send","conversation_id":"\#(conversation)","content":"\#(content)"}"#)
    }

    func opened(_ channel: any Channel) { self.channel.withLock { $0 = channel } }

    /// The connection ends with `body`, or with its task.
    func whileOpen(_ body: () async throws -> Void) async throws {
        let channel = channel.withLock { $0 }
        defer { channel?.close(promise: nil) }
        try await withTaskCancellationHandler {
            try await body()
        } onCancel: {
            channel?.close(promise: nil)
        }
    }

    /// Returns when the socket has taken all of it.
    func say(_ frames: [ByteBuffer]) async throws {
        guard let channel = channel.withLock({ $0 }), let last = frames.last else { return }
        for frame in frames.dropLast() { channel.write(frame, promise: nil) }
        try await channel.writeAndFlush(last).get()
    }

    /// Until the connection ends.
    func listen() async throws { try await channel.withLock { $0 }?.closeFuture.get() }

    func webSocketReceived(_ messages: [ByteBuffer]) { heard.wrappingAdd(messages.count, ordering: .relaxed) }
    func webSocketClosed(code: UInt16?, reason: String) {}
    func webSocketWritabilityChanged(_ writable: Bool) {}
}
