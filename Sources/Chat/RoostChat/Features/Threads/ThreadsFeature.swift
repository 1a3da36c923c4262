public import RoostCore
package import RoostModel
internal import RoostProtocol

/// Lets users reply in threads. Replies are ordinary messages in their conversation's log. The tables say which thread
/// each is in, and who follows each thread.
///
/// So order, delivery, cursors and retention need no special code, but every device gets every reply. A reply's entry
/// names the root and who follows because of it, so applying needs no lookup. A conversation can have any number of
/// threads, so followers and marks are not kept in memory, and counts are made when they are read.
///
/// An app that shows replies among the messages never marks a thread, so its plain `read` covers the threads as well.
/// Otherwise they would stay in the badge.
enum ThreadsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        MarkThreadsCommand.self, FollowThreadCommand.self, ImportFollowsCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        ThreadRootRead.self, ThreadRead.self, ThreadsRead.self, ThreadHistoryRead.self, ArchivedFollowsRead.self,
        WithRepliesRead.self, ArchivedSightingsRead.self,
    ]
    static let tables: [CheckedTable] = [ThreadReplyRow.table, ThreadFollow.table, ThreadSighting.table]
    static let extensions: [any MessageExtension.Type] = [ThreadsExtension.self]
}

private enum ThreadsExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [ThreadReply.self, ThreadSummary.self] }

    static func needsScreening(_ details: MessageDetails) -> Bool { details.thread != nil }

    /// Refuses a reply whose root, the thread's first message, was not found. The sender's node looks the root up, but
    /// proposes the reply even if there is none, because it may repeat a reply that was accepted earlier.
    static func refusal(ofSending details: MessageDetails) -> Rejection? {
        details.thread.flatMap { $0.rootFollowers == nil ? .unknownMessage : nil }
    }

    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)? {
        guard send.change == nil, rejection == send.details.flatMap(refusal(ofSending:)) else { return nil }
        return (.unknownMessage, "thread: there is no such message, or it was deleted")
    }

    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {
        let former = message.details?.mentions ?? []
        let added = details.mentions.filter { !former.contains($0) }
        details.thread?.mentioned = added
        details.thread?.isRevised = message.details?.thread?.isRevised ?? false
        details.thread?.reachesAll = message.details?.thread?.reachesAll ?? false
    }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard let reply = send.details?.thread, let position = state.position(of: send.conversation) else { return }
        let members = state.conversations[position].members
        func note(_ effect: ThreadFollow.Effect, for users: [UserID]) {
            for user in users where members.isCurrent(user) {
                output.changes.append(.merge(ThreadFollow(effect, of: user, root: reply.root, in: send.conversation)))
            }
        }
        func noteSighting(_ sighting: ThreadSighting.Kind) {
            guard reply.isRevised else { return }
            output.changes.append(
                .merge(ThreadSighting(sighting, of: send.sender, root: reply.root, in: send.conversation)))
        }
        let mayReachAll = reply.reachesAll || reply.isRevised && !members.isLarge
        let mentionsAll = mayReachAll && reply.mentioned.contains(.everybody)
        switch send.change?.kind {
        case nil:
            output.changes.append(.merge(ThreadReplyRow(row, reply)))
            state.conversations[position].lastReplySeq = row.seq
            let isDirect = state.conversations[position].isDirect
            note(.followUnlessDecided, for: isDirect ? Array(members.users) : [])
            let forgets = state.limits.planted.contains(.unfollowForgotten)
            note(forgets ? .follow(after: 0) : .followUnlessDecided, for: reply.rootFollowers ?? [])
            let isForAll = mentionsAll || isDirect && reply.isRevised
            let mark = send.readMark(at: row.seq, from: 0)
            if send.readSeq != nil { note(.follow(after: mark), for: [send.sender]) }
            note(.follow(after: row.seq - 1), for: isForAll ? Array(members.users) : reply.mentioned)
            if send.readSeq == nil { note(.follow(after: row.seq), for: [send.sender]) }
            guard mark > 0 else { return }
            note(.read(mark), for: [send.sender])
            noteSighting(.seen(mark))
        case .edit: note(.follow(after: row.target - 1), for: mentionsAll ? Array(members.users) : reply.mentioned)
        case .delete where !state.limits.planted.contains(.deletedReplyCounts):
            output.changes.append(.merge(ThreadReplyRow(deleting: row.target, in: send.conversation)))
        case .hide: noteSighting(.hid(at: row.seq))
        default: break
        }
    }
}

extension MessageDetails {
    /// Completes a reply with the thread's root and its first followers, which `ThreadRootRead` has found.
    package mutating func complete(_ found: ThreadReply) {
        var reply = found
        reply.isAlsoInMain = thread?.isAlsoInMain == true
        reply.mentioned = mentions
        reply.isRevised = true
        reply.reachesAll = true
        thread = reply
    }
}

extension ThreadReply: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.root, $0.isAlsoInMain, Widened($0.rootFollowers, $0.rules), $0.mentioned) }) {
            var reply = ThreadReply(root: $0, isAlsoInMain: $1)
            reply.rootFollowers = $2.first
            reply.isRevised = $2.second?.first == true
            reply.reachesAll = reply.isRevised && $2.second?.second == true
            reply.mentioned = $3
            return reply
        }
    }

    /// The wire form of `isRevised` and `reachesAll`.
    private var rules: WidenedFlag<Bool>? { isRevised ? WidenedFlag(true, reachesAll, unless: false) : nil }
}

extension ThreadSummary: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.count, $0.lastSeq, $0.lastAt, $0.users) }, Self.init)
    }
}
