internal import Crypto
internal import Foundation
internal import NIOCore

/// A message of STUN (RFC 8489) or TURN (RFC 8656). Only the parts are implemented that are needed to ask for this
/// machine's address and to allocate a relay.
struct STUNMessage: Sendable {
    enum Method: UInt16 {
        case binding = 0x001
        case allocate = 0x003
        case refresh = 0x004
    }

    enum Attribute: UInt16 {
        case username = 0x0006
        case integrity = 0x0008
        case errorCode = 0x0009
        case lifetime = 0x000d
        case realm = 0x0014
        case nonce = 0x0015
        case relayedAddress = 0x0016
        case requestedTransport = 0x0019
        case mappedAddress = 0x0020
    }

    private static let cookie: [UInt8] = [0x21, 0x12, 0xa4, 0x42]
    private static let headerBytes: Int = 20
    private static let integrityBytes: Int = 24

    private let type: UInt16
    /// STUN's magic cookie, followed by the transaction's id.
    let transaction: [UInt8]
    private var attributes: [(Attribute, [UInt8])]

    init(_ method: Method, _ attributes: [(Attribute, [UInt8])] = []) {
        type = method.rawValue
        self.attributes = attributes
        transaction = Self.cookie + (0..<12).map { _ in UInt8.random(in: 0...255) }
    }

    /// Reads a message from the front of `input`. Returns nil, and consumes nothing, unless a whole message is there.
    init?(from input: inout ByteBuffer) {
        guard let length = input.getInteger(at: input.readerIndex + 2, as: UInt16.self),
            var bytes = input.readSlice(length: Self.headerBytes + Int(length)),
            let (type, _) = bytes.readMultipleIntegers(as: (UInt16, UInt16).self),
            let transaction = bytes.readBytes(length: 16)
        else { return nil }
        self.type = type
        self.transaction = transaction
        attributes = []
        while let (number, count) = bytes.readMultipleIntegers(as: (UInt16, UInt16).self),
            let padded = bytes.readBytes(length: (Int(count) + 3) / 4 * 4)
        {
            if let known = Attribute(rawValue: number) { attributes.append((known, Array(padded.prefix(Int(count))))) }
        }
    }

    subscript(name: Attribute) -> [UInt8]? { attributes.first { $0.0 == name }?.1 }

    var errorCode: Int? { self[.errorCode].flatMap { $0.count >= 4 ? Int($0[2] & 7) * 100 + Int($0[3]) : nil } }

    /// Returns the IP address in an attribute. On the wire, it is XORed with the cookie and the transaction's id.
    func address(_ name: Attribute) -> String? {
        guard let masked = self[name]?.dropFirst(4) else { return nil }
        let packed = ByteBuffer(bytes: zip(masked, transaction).map { $0 ^ $1 })
        return (try? SocketAddress(packedIPAddress: packed, port: 0))?.ipAddress
    }

    /// Returns this request as a new transaction, signed with `login` and with the realm and nonce that the server has
    /// sent in `challenge`.
    func signed(by login: RelayCredentials, answering challenge: STUNMessage) -> STUNMessage {
        let realm: [UInt8] = challenge[.realm] ?? []
        let added: [(Attribute, [UInt8])] = [
            (.username, Array(login.username.utf8)), (.realm, realm), (.nonce, challenge[.nonce] ?? []),
        ]
        var request = STUNMessage(Method(rawValue: type) ?? .binding, attributes + added)
        let key = Insecure.MD5.hash(data: Array("\(login.username):".utf8) + realm + Array(":\(login.password)".utf8))
        // The length in the header that is signed must already include the signature.
        let signed: [UInt8] = Array(request.encoded(adding: Self.integrityBytes).readableBytesView)
        let code = HMAC<Insecure.SHA1>.authenticationCode(for: signed, using: SymmetricKey(data: Array(key)))
        request.attributes.append((.integrity, Array(code)))
        return request
    }

    func encoded(adding extraLength: Int = 0) -> ByteBuffer {
        var body = ByteBuffer()
        for (name, value) in attributes {
            body.writeMultipleIntegers(name.rawValue, UInt16(clamping: value.count))
            body.writeBytes(value)
            body.writeRepeatingByte(0, count: (4 - value.count % 4) % 4)
        }
        var bytes = ByteBuffer()
        bytes.writeMultipleIntegers(type, UInt16(clamping: body.readableBytes + extraLength))
        bytes.writeBytes(transaction)
        bytes.writeBuffer(&body)
        return bytes
    }
}
