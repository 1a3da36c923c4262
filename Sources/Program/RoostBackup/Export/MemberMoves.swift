internal import RoostChat
package import RoostModel

/// The departures and returns of a conversation's members in another product's export, on their way into the cluster.
///
/// A move takes effect between the messages and edits around it, so that nobody receives what follows their departure.
/// The cluster's members are changed at that moment. New members are added last, so their moves are collected.
///
/// An export brings back a former member only if it shows a return that is not older than the conversation's last
/// event, and so not older than a removal in Roost. If somebody who has left is added again in Roost with the whole
/// history, the same export removes them again.
package struct MemberMoves: Sendable {
    package struct Move: Sendable {
        package var user: UserID
        package var isReturn: Bool
        /// The file's seq of the last message before the move.
        package var position: Int
        /// The move's time, in microseconds since 1970.
        package var time: Int64

        package init(user: UserID, isReturn: Bool, position: Int, time: Int64) {
            self.user = user
            self.isReturn = isReturn
            self.position = position
            self.time = time
        }
    }

    /// The cluster's seqs of the messages on both sides of a move that lies in the conversation's past.
    package typealias Neighbours = (before: UInt64, after: UInt64)

    /// The commands that have not been applied yet.
    var commands: [ImportAbsenceCommand] = []
    /// The cluster's seq of the conversation's last event, as far as the import knows it.
    var lastSeq: UInt64 = 0
    private let conversation: ConversationID
    private var pending: ArraySlice<Move> = []
    /// The last membership of each of the cluster's current and former members.
    private var stored: [UserID: ArchivedMember.Membership] = [:]
    /// The memberships of the new members who have left at some time.
    private var collected: [UserID: [ArchivedMember.Membership]] = [:]
    private var heirs: [UserID] = []

    /// Makes the moves of a conversation that the cluster does not have.
    package init(_ moves: [Move], in conversation: ConversationID) {
        self.conversation = conversation
        pending = moves[...]
    }

    /// Makes the moves of a conversation that the cluster has.
    /// - Parameter past: the moves that are older than the conversation's last event.
    init(
        past: [(move: Move, seqs: Neighbours)], coming: [Move], in conversation: ConversationID,
        stored: [UserID: ArchivedMember.Membership], heirs: [UserID], lastSeq: UInt64
    ) {
        self.init(coming, in: conversation)
        self.stored = stored
        self.heirs = heirs
        self.lastSeq = lastSeq
        var later = Dictionary(grouping: past) { $0.move.user }.mapValues { $0.map(\.seqs)[...] }
        for (move, seqs) in past {
            later[move.user] = later[move.user]?.dropFirst()
            guard let last = self.stored[move.user] else {
                collect(move, at: move.isReturn ? seqs.after - 1 : seqs.before)
                continue
            }
            // A past return only ends an absence that is recorded now. It must not undo a removal in Roost.
            guard !move.isReturn, last.after <= seqs.before, last.through ?? .max >= seqs.after else { continue }
            let back = later[move.user]?.first.map { $0.after - 1 }
            change(move.user, after: seqs.before, through: back)
            self.stored[move.user] =
                back.map { .init(after: $0, through: last.through) } ?? .init(after: last.after, through: seqs.before)
        }
    }

    /// Whether members whom the cluster has already will be changed.
    package var changesMembers: Bool {
        var moves = self
        moves.pass { _ in true }
        return !moves.commands.isEmpty
    }

    var next: Move? { pending.first }

    /// Lets the next moves take effect at the conversation's present end, as long as they are due.
    mutating func pass(while isDue: (Move) -> Bool) {
        while let move = pending.first, isDue(move) {
            pending.removeFirst()
            guard let last = stored[move.user] else {
                collect(move, at: lastSeq)
                continue
            }
            guard move.isReturn == (last.through != nil) else { continue }
            change(move.user, after: move.isReturn ? nil : .max, through: move.isReturn ? .max : nil)
            stored[move.user] = .init(after: lastSeq, through: move.isReturn ? nil : lastSeq)
        }
    }

    /// Returns the memberships of a new member who has left at some time, in the cluster's seqs.
    func memberships(of user: UserID) -> [ArchivedMember.Membership]? { collected[user] }

    /// Returns the last seq that a former member may read, or nil for a current member.
    func end(for user: UserID) -> UInt64? { (collected[user]?.last ?? stored[user])?.through }

    private mutating func change(_ user: UserID, after: UInt64?, through: UInt64?) {
        commands.append(ImportAbsenceCommand(conversation, user: user, after: after, through: through, heirs: heirs))
    }

    private mutating func collect(_ move: Move, at seq: UInt64) {
        var memberships = collected[move.user] ?? [.init(after: 0, through: nil)]
        guard move.isReturn == (memberships.last?.through != nil) else { return }
        if move.isReturn {
            memberships.append(.init(after: seq, through: nil))
        } else {
            memberships[memberships.count - 1].through = seq
        }
        collected[move.user] = memberships
    }
}
