/// A poll in a message: its options and votes. The question is the message's content.
public struct Poll: Sendable, Equatable {
    public static let optionCounts: ClosedRange<Int> = 2...12
    /// The greatest length of an option, in bytes of UTF-8.
    public static let maxOption: Int = 400

    public var options: [String]
    /// Whether a voter may choose several options.
    public var isMultiple: Bool
    public var isClosed: Bool = false
    /// The indexes of the options that the user who reads the message has chosen, in ascending order.
    public var ownVotes: [Int] = []
    /// The stored form of `counts`, which is empty while nobody has voted.
    package var totals: [UInt32] = []

    public init(options: [String], isMultiple: Bool = false) {
        self.options = options
        self.isMultiple = isMultiple
    }

    package static func allows(_ options: [String]) -> Bool { brokenRule(of: options) == nil }

    /// Returns the rule that the options break, worded to complete the error "… must be". Returns nil if they are
    /// valid.
    package static func brokenRule(of options: [String]) -> String? {
        guard optionCounts.contains(options.count) else {
            return "an array of \(optionCounts.lowerBound) to \(optionCounts.upperBound) texts"
        }
        if options.contains(where: { $0.utf8.count > maxOption }) { return "texts of at most \(maxOption) bytes" }
        if options.contains(where: { $0.allSatisfy(\.isWhitespace) }) { return "texts that are not blank" }
        return Set(options).count == options.count ? nil : "different from each other"
    }

    /// How many users have chosen each option.
    public var counts: [UInt32] {
        get { options.indices.map { $0 < totals.count ? totals[$0] : 0 } }
        set { totals = newValue.contains { $0 > 0 } ? newValue : [] }
    }
}

/// All options that one user has chosen in a poll. The list is empty if the user has taken their vote back.
public struct UserVotes: Sendable, Equatable {
    public var user: UserID
    public var options: [Int]

    public init(user: UserID, options: [Int]) {
        self.user = user
        self.options = options
    }
}

/// A change to a poll: new votes of some users or the closing of the poll, together with the resulting totals.
public struct PollChange: Sendable, Equatable {
    public var users: [UserVotes]
    public var counts: [UInt32]
    public var isClosed: Bool

    public init(users: [UserVotes] = [], counts: [UInt32] = [], isClosed: Bool = false) {
        self.users = users
        self.counts = counts
        self.isClosed = isClosed
    }

    /// Returns the change that a client sends in order to vote. The server fills in the user.
    package static func vote(for options: [Int]) -> Self {
        Self(users: [UserVotes(user: .everybody, options: options)])
    }
    /// The change that a client sends in order to close a poll.
    package static var close: Self { Self(isClosed: true) }
}

extension Poll: ExtensionValue {
    package static var tag: UInt8 { 6 }
    package var asSent: Self? { Self(options: options, isMultiple: isMultiple) }
    package var payloadBytes: Int { options.reduce(0) { $0 + $1.utf8.count } }
}

extension PollChange: ExtensionValue {
    package static var tag: UInt8 { 9 }
}

extension MessageDetails {
    public var poll: Poll? {
        get { extensions[Poll.self] }
        set { extensions[Poll.self] = newValue }
    }
}

extension ExtensionChange {
    package init(poll change: PollChange) { self.init(change) }

    public var poll: PollChange? { value as? PollChange }
}
