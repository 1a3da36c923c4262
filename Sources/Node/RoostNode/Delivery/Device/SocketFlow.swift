import RoostProtocol

/// Flow control for a device's socket: the frames that wait to be written, and whether the socket should be read.
struct SocketFlow {
    /// The limit for bytes that wait to be written. A socket whose buffer is full gets no more messages, but still gets
    /// responses to the client's frames. Once this many bytes of responses pile up, the socket is no longer read.
    static let maxBytes = 262_144

    private var frames: [OutgoingFrame] = []
    private var bytes = 0
    /// The bytes that have been written since the socket's buffer became full.
    private var stuckBytes = 0
    private var isReading = true
    /// Whether reading is paused because too many of the client's sends have no response yet.
    var isPausedBySends = false
    /// Whether reading is paused for a moment, because the client is streaming a message in pieces while the node is
    /// busy.
    var isResting = false

    var isEmpty: Bool { frames.isEmpty }
    var isFull: Bool { bytes >= Self.maxBytes }

    mutating func add(_ frame: OutgoingFrame) {
        frames.append(frame)
        bytes += frame.count
    }

    mutating func take() -> (frames: [OutgoingFrame], bytes: Int) {
        (exchange(&frames, with: []), exchange(&bytes, with: 0))
    }

    mutating func stuck(bytes: Int) { stuckBytes += bytes }
    mutating func unstuck() { stuckBytes = 0 }

    /// Returns whether the socket should be read now, or nil if that has not changed since this method was last called.
    mutating func takeReading() -> Bool? {
        let wanted = !isPausedBySends && !isResting && stuckBytes < Self.maxBytes
        return exchange(&isReading, with: wanted) == wanted ? nil : wanted
    }
}
