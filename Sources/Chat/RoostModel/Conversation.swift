/// An enumeration whose cases have the same names in the API as in Swift.
public protocol NamedCase: CaseIterable, Hashable {
    /// The default uses reflection, which is slow. Types that common calls read or write spell their names out.
    var name: String { get }
}

extension NamedCase {
    public var name: String { "\(self)" }

    public init?(name: String) {
        guard let found = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = found
    }
}

public enum ConversationType: UInt8, Sendable, NamedCase {
    case direct = 1
    case group = 2
    /// Only owner and admin may post.
    case channel = 3
    case `self` = 4

    public var name: String {
        switch self {
        case .direct: "direct"
        case .group: "group"
        case .channel: "channel"
        case .`self`: "self"
        }
    }
}

public enum MemberRole: UInt8, Sendable, NamedCase {
    case member = 0
    case admin = 1
    case owner = 2

    public var name: String {
        switch self {
        case .member: "member"
        case .admin: "admin"
        case .owner: "owner"
        }
    }
}

/// What an account may do: `admin` accounts may see every presence and make admins.
public enum AccountRole: UInt8, Sendable, NamedCase {
    case user = 0
    case admin = 1

    public var name: String {
        switch self {
        case .user: "user"
        case .admin: "admin"
        }
    }
}

public enum MembershipAction: UInt8, Sendable, NamedCase {
    case add = 1
    case remove = 2
    case promote = 3
    case demote = 4
}

public enum ConversationKind {}

/// A conversation; of `direct` and `self` ones UUIDv5 of the users' ids.
public typealias ConversationID = Identifier<ConversationKind>

private let conversationNamespace = UUID128(high: 0x2b7d_9e84_41c6_5a0f, low: 0x93e8_56d1_0fb2_c47a)

extension Identifier where Kind == ConversationKind {
    /// The `direct` conversation of two users, or the `self` conversation where both are one.
    public init(direct a: UserID, _ b: UserID) {
        let first = min(a, b)
        let second = max(a, b)
        self.init(UUID128.version5(namespace: conversationNamespace, name: first.uuid.bytes + second.uuid.bytes))
    }

    /// Of the kind that `direct` and `self` conversations have (UUID version 5), which anybody can work out.
    @usableFromInline
    package var isDerived: Bool { uuid.high >> 12 & 0xf == 5 }
}
