/// An identifier that is a UUID; the phantom `Kind` keeps a user's id from being taken for a conversation's.
public struct Identifier<Kind>: Hashable, Sendable, Comparable, CustomStringConvertible {
    public let uuid: UUID128

    @inlinable
    public init(_ uuid: UUID128) { self.uuid = uuid }

    /// Parses the 36-character form, any case.
    @inlinable
    public init?(_ text: some StringProtocol) {
        guard let uuid = UUID128(text) else { return nil }
        self.init(uuid)
    }

    @inlinable
    public static func < (a: Self, b: Self) -> Bool { a.uuid < b.uuid }
    public var description: String { uuid.description }
}

public enum UserKind {}

/// An account: UUIDv5 of the folded username, so that a name is one key in one partition.
public typealias UserID = Identifier<UserKind>

private let usernameNamespace = UUID128(high: 0x6f1c_5f0a_9b0e_5d63, low: 0xa1d4_2c5b_7e90_3f11)

extension Identifier where Kind == UserKind {
    /// The id of the account with a username that was mapped already (see `UsernameRules`).
    @usableFromInline
    package init(foldedUsername: String) {
        self.init(UUID128.version5(namespace: usernameNamespace, name: foldedUsername.utf8))
    }
}

/// One of a user's clients: 1 to 64 of letters, digits, `.`, `_`, `-`, chosen by the client.
public struct DeviceID: Hashable, Sendable, Comparable, CustomStringConvertible {
    public let text: String

    /// Nil if the text breaks the rule above.
    public init?(_ text: String) {
        guard (1...64).contains(text.utf8.count) else { return nil }
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"):
                continue
            default: return nil
            }
        }
        self.text = text
    }

    /// For text that was validated before it was stored or sent between nodes.
    public init(validated text: String) { self.text = text }

    /// A pseudo-device that no client can use. Its cursor is the user's read mark. It is also the origin of deletions
    /// of expired messages.
    @usableFromInline
    package static let reader = DeviceID(validated: "*")

    public static func < (a: DeviceID, b: DeviceID) -> Bool { a.text < b.text }
    public var description: String { text }
}

/// The name of a node in `cluster.json`.
public struct NodeID: Hashable, Sendable, Comparable, CustomStringConvertible, ExpressibleByStringLiteral {
    public let name: String
    public init(_ name: String) { self.name = name }
    public init(stringLiteral value: String) { name = value }
    public static func < (a: NodeID, b: NodeID) -> Bool { a.name < b.name }
    public var description: String { name }
}

/// A session's identity: 64 random bits.
@usableFromInline
package struct SessionID: Hashable, Sendable, Comparable, CustomStringConvertible {
    @usableFromInline
    package let value: UInt64
    @usableFromInline
    package init(_ value: UInt64) { self.value = value }
    @usableFromInline
    package static func < (a: SessionID, b: SessionID) -> Bool { a.value < b.value }
    @usableFromInline
    package var description: String { value.paddedHex }
}

extension UInt64 {
    /// Always 16 digits, in lower case.
    package var paddedHex: String {
        let digits = String(self, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

extension Identifier: Decodable {
    public init(from decoder: any Decoder) throws {
        guard let uuid = UUID128(try String(from: decoder)) else {
            throw DecodingError.dataCorrupted(.init(codingPath: decoder.codingPath, debugDescription: "not a UUID"))
        }
        self.init(uuid)
    }
}
