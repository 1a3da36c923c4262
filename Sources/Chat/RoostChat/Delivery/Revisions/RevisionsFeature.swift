package import NIOCore
package import RoostCore
internal import RoostModel
package import RoostProtocol

/// Registers the reads that keep clients' copies up to date. Conversations, messages and people have revision numbers,
/// and a session that has asked for `features=state` is sent the new copy of whatever changes. See
/// docs/internals/decisions/0058-the-node-tells.md.
enum RevisionsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        UpdatesRead.self, LeftConversationRead.self, BlockersRead.self, UpdatingBacklogRead.self,
    ]
}

/// The part of a conversation that is out of date at a session with `features=state`. The leader sends this when no
/// event tells the session of the change.
package enum Outdated: Sendable, Equatable, WireValue {
    /// The unread counts are out of date.
    case counts
    /// One message is out of date, and so is the first message of its thread unless `root` is 0.
    case message(seq: UInt64, root: UInt64)
    /// Any of the conversation's messages may be out of date.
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
    /// Returns the conversation's revision for the user: a log index at or after the last change that they can see.
    func revision(of conversation: ConversationState, for user: UserID) -> UInt64 {
        state.journal.revision(of: conversation.id, for: user, isMember: conversation.members.isCurrent(user))
    }
}

/// Reads a former member's own settings for a conversation, together with the conversation's revision for them. The
/// result is nil for a current member, and for a stranger.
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
        let revision = replica.state.journal.revision(of: read.conversation, for: read.user, isMember: false)
        return read.answer(in: replica).then { .answer($0.map { Left(settings: $0, revision: revision) }) }
    }
}

/// Returns those of the given users who have blocked anybody. Their accounts must be in the partition that is read.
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
