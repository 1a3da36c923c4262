package import NIOCore
package import RoostCore
internal import RoostModel
package import RoostProtocol

/// Conversations, messages and people have revisions, and sessions with `features=state` are sent the new copy of
/// whatever changes. See docs/internals/decisions/0058-the-node-tells.md.
enum RevisionsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        UpdatesRead.self, LeftConversationRead.self, BlockersRead.self, UpdatingBacklogRead.self,
    ]
}

/// What a leader tells a session with `features=state` is out of date, where no event reaches that session.
package enum Outdated: Sendable, Equatable, WireValue {
    case counts
    /// One message, and the root of its thread unless that is 0.
    case message(seq: UInt64, root: UInt64)
    /// Any of the conversation's messages.
    case messages

    private enum Tag: UInt8, WireTag {
        case counts = 1
        case message = 2
        case messages = 3
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .counts: buffer.write(Tag.counts)
        case .message(let seq, let root): buffer.write(Tag.message, seq, root)
        case .messages: buffer.write(Tag.messages)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("outdated", as: Tag.self) {
        case .counts: self = .counts
        case .message: self = try .message(seq: buffer.read(), root: buffer.read())
        case .messages: self = .messages
        }
    }
}

extension ReplicaView {
    /// See `ReadingDetails.revision`.
    func revision(of conversation: ConversationState, for user: UserID) -> UInt64 {
        state.journal.revision(of: conversation.id, for: user, isMember: conversation.members.isCurrent(user))
    }
}

/// A `FormerMemberRead` whose answer has a revision.
package struct LeftConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Left: Sendable, Equatable, WireRecord {
        package var settings: MemberSettings
        package var revision: UInt64

        package init(settings: MemberSettings, revision: UInt64) {
            self.settings = settings
            self.revision = revision
        }

        package static var fields: some WireFields<Self> { FieldList({ ($0.settings, $0.revision) }, Self.init) }
    }

    package var read: FormerMemberRead
    package init(_ read: FormerMemberRead) { self.read = read }

    static var tag: UInt8 { 241 }
    var home: HomePartition { read.home }
    var needs: StateNeeds { read.needs }
    package static var fields: some WireFields<Self> { FieldList({ $0.read }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Left?> {
        let revision: UInt64 = replica.state.journal.revision(of: read.conversation, for: read.user, isMember: false)
        return read.answer(in: replica).then { .answer($0.map { Left(settings: $0, revision: revision) }) }
    }
}

/// Picks those among some users of the partition who have blocked anybody.
package struct BlockersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    package init(among users: [UserID]) { self.users = users }

    static var tag: UInt8 { 242 }
    var needs: StateNeeds { .accounts(users) }
    package static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> {
        .answer(users.filter { replica.state.account($0)?.blocked.isEmpty == false })
    }
}
