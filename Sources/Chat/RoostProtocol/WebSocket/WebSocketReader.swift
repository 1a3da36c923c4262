package import NIOCore
internal import RoostModel

/// Reads frames (RFC 6455, section 5): checks them before their payload is buffered, unmasks, puts fragments
/// together, and says with which code the connection must end where a rule is broken. Pure.
///
/// Roost has its own reader because NIO leaves it to the application to check masking, reserved bits, opcodes and
/// UTF-8. NIO's WebSocket upgrade and Hummingbird's server also use `NIOAsyncChannel`, which costs more per message
/// than a plain handler, and closing a listening one can crash the process
/// (https://github.com/apple/swift-nio/issues/2637).
package struct WebSocketReader: Sendable {
    package enum Event: Sendable, Equatable {
        /// A whole text message, valid UTF-8.
        case text(ByteBuffer)
        case ping(ByteBuffer)
        case pong(ByteBuffer)
        /// Nothing is read after it. `code` is what the other end gave, nil for none.
        case close(code: UInt16?, reason: String = "")
        /// Nothing is read after it.
        case failed(code: UInt16, reason: String)
    }

    private struct Header {
        var isFinal: Bool
        var opcode: WebSocketOpcode
        var length: Int
        var mask: UInt32
        var bytes: Int
    }

    /// Bytes of a message, whether in one frame or in fragments.
    private let maxFrame: Int
    /// Clients must mask their frames, and servers must not.
    private let isMasked: Bool
    private var buffer = ByteBuffer()
    /// The fragments so far; nil outside a fragmented message.
    private var fragments: ByteBuffer?
    private var isDone = false
    /// Frames since the last `takeCount`.
    private var frames = 0

    package init(maxFrame: Int, isMasked: Bool = true) {
        self.maxFrame = maxFrame
        self.isMasked = isMasked
    }

    /// Takes what was read from the socket and appends what it completes.
    package mutating func read(_ bytes: ByteBuffer, into events: inout [Event]) {
        guard !isDone else { return }
        if buffer.readableBytes == 0 {
            buffer = bytes
        } else {
            buffer.writeImmutableBuffer(bytes)
        }
        while !isDone {
            switch peekHeader() {
            case .needsMore:
                buffer.keepRest()
                return
            case .failed(let code, let reason): fail(code, reason, &events)
            case .header(let header):
                guard buffer.readableBytes >= header.bytes + header.length else {
                    buffer.keepRest()
                    return
                }
                buffer.moveReaderIndex(forwardBy: header.bytes)
                guard var payload = buffer.readSlice(length: header.length) else { return }
                Self.unmask(&payload, header.mask)
                take(header, payload, &events)
            }
        }
    }

    /// How many frames came since the last call, whatever they were.
    package mutating func takeCount() -> Int {
        defer { frames = 0 }
        return frames
    }

    private mutating func take(_ header: Header, _ payload: ByteBuffer, _ events: inout [Event]) {
        frames += 1
        switch header.opcode {
        case .ping: events.append(.ping(payload))
        case .pong: events.append(.pong(payload))
        case .close: takeClose(payload, &events)
        case .text, .continuation:
            if header.isFinal, fragments == nil {
                finish(payload, &events)
            } else {
                var whole = fragments ?? ByteBuffer()
                fragments = nil
                whole.writeImmutableBuffer(payload)
                if header.isFinal { finish(whole, &events) } else { fragments = whole }
            }
        case .binary: break
        }
    }

    private mutating func finish(_ message: ByteBuffer, _ events: inout [Event]) {
        guard UTF8Check.isValid(message) else { return fail(1007, "not valid UTF-8", &events) }
        events.append(.text(message))
    }

    private mutating func takeClose(_ payload: ByteBuffer, _ events: inout [Event]) {
        var payload = payload
        guard payload.readableBytes > 0 else {
            isDone = true
            return events.append(.close(code: nil))
        }
        guard let code = payload.readInteger(as: UInt16.self), Self.mayBeSent(code) else {
            return fail(1002, "a close frame with a wrong code", &events)
        }
        guard UTF8Check.isValid(payload) else { return fail(1007, "not valid UTF-8", &events) }
        isDone = true
        events.append(.close(code: code, reason: String(buffer: payload)))
    }

    private mutating func fail(_ code: UInt16, _ reason: String, _ events: inout [Event]) {
        isDone = true
        buffer = ByteBuffer()
        fragments = nil
        events.append(.failed(code: code, reason: reason))
    }

    /// The close codes that a frame may contain (section 7.4).
    private static func mayBeSent(_ code: UInt16) -> Bool {
        switch code {
        case 1000...1003, 1007...1014, 3000...4999: true
        default: false
        }
    }

    // MARK: Headers

    private enum HeaderResult {
        case needsMore
        case header(Header)
        case failed(UInt16, String)
    }

    /// Looks at the next header without taking it, and judges it as early as its bytes are there.
    private func peekHeader() -> HeaderResult {
        let start = buffer.readerIndex
        guard let first = buffer.getInteger(at: start, as: UInt8.self) else { return .needsMore }
        guard first & 0x70 == 0 else { return .failed(1002, "a reserved bit is set") }
        guard let opcode = WebSocketOpcode(rawValue: first & 0x0f) else { return .failed(1002, "a reserved opcode") }
        let isFinal = first & 0x80 != 0
        if let failure = check(opcode, isFinal) { return failure }
        guard let second = buffer.getInteger(at: start + 1, as: UInt8.self) else { return .needsMore }
        guard (second & 0x80 != 0) == isMasked else {
            return .failed(1002, isMasked ? "an unmasked frame" : "a masked frame")
        }
        let short = Int(second & 0x7f)
        guard !opcode.isControl || short <= 125 else { return .failed(1002, "a control frame above 125 bytes") }

        let length: UInt64
        let lengthBytes: Int
        switch short {
        case 126:
            guard let wide = buffer.getInteger(at: start + 2, as: UInt16.self) else { return .needsMore }
            (length, lengthBytes) = (UInt64(wide), 2)
        case 127:
            guard let wide = buffer.getInteger(at: start + 2, as: UInt64.self) else { return .needsMore }
            (length, lengthBytes) = (wide, 8)
        default: (length, lengthBytes) = (UInt64(short), 0)
        }
        let before = UInt64(opcode.isControl ? 0 : fragments?.readableBytes ?? 0)
        guard length <= UInt64(maxFrame), opcode.isControl || length + before <= UInt64(maxFrame) else {
            return .failed(1009, "larger than max_frame, \(maxFrame) bytes")
        }
        var header = Header(isFinal: isFinal, opcode: opcode, length: Int(length), mask: 0, bytes: 2 + lengthBytes)
        if isMasked {
            guard let mask = buffer.getInteger(at: start + header.bytes, as: UInt32.self) else { return .needsMore }
            (header.mask, header.bytes) = (mask, header.bytes + 4)
        }
        return .header(header)
    }

    private func check(_ opcode: WebSocketOpcode, _ isFinal: Bool) -> HeaderResult? {
        switch opcode {
        case .binary: .failed(1003, "only text is accepted")
        case .ping, .pong, .close: isFinal ? nil : .failed(1002, "a fragmented control frame")
        case .text: fragments == nil ? nil : .failed(1002, "a new message within a fragmented one")
        case .continuation: fragments == nil ? .failed(1002, "a continuation without a beginning") : nil
        }
    }

    /// Section 5.3, eight bytes at a time. Masking is the same operation.
    static func unmask(_ payload: inout ByteBuffer, _ mask: UInt32) {
        guard mask != 0, payload.readableBytes > 0 else { return }
        payload.withUnsafeMutableReadableBytes { bytes in
            let wide = (UInt64(mask) << 32 | UInt64(mask)).bigEndian
            var index = 0
            while index + 8 <= bytes.count {
                let word = bytes.loadUnaligned(fromByteOffset: index, as: UInt64.self)
                bytes.storeBytes(of: word ^ wide, toByteOffset: index, as: UInt64.self)
                index += 8
            }
            while index < bytes.count {
                bytes[index] ^= UInt8(truncatingIfNeeded: mask >> UInt32(24 - index % 4 * 8))
                index += 1
            }
        }
    }
}

/// The opcodes of RFC 6455, section 11.8.
package enum WebSocketOpcode: UInt8, Sendable {
    case continuation = 0
    case text = 1
    case binary = 2
    case close = 8
    case ping = 9
    case pong = 10

    var isControl: Bool { rawValue >= 8 }
}
