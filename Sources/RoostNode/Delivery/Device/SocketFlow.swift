import RoostProtocol

/// The frames that wait for a device's socket, and whether that socket should be read.
struct SocketFlow {
    /// A blocked socket gets no more messages. Once this many bytes of answers pile up, it is no longer read either.
    static let maxBytes = 262_144

    private var frames: [OutgoingFrame] = []
    private var bytes = 0
    /// Written since the socket's buffer was full.
    private var stuckBytes = 0
    private var isReading = true
    /// Too many sends have no answer.
    var isPausedBySends = false
    /// It streams an answer, and the node is busy.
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

    /// Whether to read; nil if that has not changed since the last call.
    mutating func takeReading() -> Bool? {
        let wanted = !isPausedBySends && !isResting && stuckBytes < Self.maxBytes
        return exchange(&isReading, with: wanted) == wanted ? nil : wanted
    }
}
