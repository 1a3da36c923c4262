internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostSystem

/// Places the departures and returns of a newer export in a conversation that the cluster has.
extension StoredConversation {
    private static let maxHeirs: Int = 20

    /// - Parameters:
    ///   - moves: each with its neighbours, if the cluster has a message that follows it in the export.
    ///   - tolerance: the most microseconds by which a move may seem older than an event that precedes it.
    ///   - members: the export's members, in the order in which they may own the group.
    package func place(
        _ moves: [(move: MemberMoves.Move, seqs: MemberMoves.Neighbours?)], tolerance: Int64, members: [UserID]
    ) async throws -> MemberMoves {
        let end = try await end()
        let lastSeq = try await page(from: end.lastMessage).last?.seq ?? 0
        var past: [(move: MemberMoves.Move, seqs: MemberMoves.Neighbours)] = []
        var coming: [MemberMoves.Move] = []
        for (move, seqs) in moves {
            if let seqs {
                past.append((move, seqs))
            } else if move.time + tolerance < end.lastEvent {
                let next = try await page(from: move.time + tolerance).first?.seq
                past.append((move, next.map { ($0 - 1, $0) } ?? (lastSeq, .max)))
            } else {
                coming.append(move)
            }
        }
        let leavers = moves.reduce(into: Set<UserID>()) {
            if $1.move.isReturn { $0.remove($1.move.user) } else { $0.insert($1.move.user) }
        }
        let ownerMayLeave = moves.contains { !$0.move.isReturn }
        let placed = MemberMoves(
            past: past, coming: coming, in: id, stored: memberships,
            heirs: ownerMayLeave ? try await heirs(preferring: members, without: leavers) : [], lastSeq: lastSeq)
        if placed.changesMembers, try await client.spokenVersion() < ImportAbsenceCommand.since {
            throw NodeRunError(
                .unavailable,
                "people have left or rejoined \(ImportReport.quoted(name ?? "")), which the cluster can record only "
                    + "once all its nodes are upgraded: finish the upgrade first; nothing was imported")
        }
        return placed
    }

    /// Returns the members who may inherit the group: its admins first, and no guests.
    private func heirs(preferring preferred: [UserID], without leavers: Set<UserID>) async throws -> [UserID] {
        let current = members.filter(\.value.isCurrent).keys.sorted()
        var passed = leavers
        var heirs: [UserID] = []
        for user in admins + preferred + current where heirs.count < Self.maxHeirs {
            guard members[user]?.isCurrent == true, passed.insert(user).inserted else { continue }
            if try await client.ask(AccountRead(user))?.isGuest == false { heirs.append(user) }
        }
        return heirs
    }

    /// Applies the moves that lie in the conversation's past.
    /// - Parameter all: whether to apply the coming moves too, because the export has no message or edit to add.
    package func apply(_ moves: inout MemberMoves, all: Bool) async throws {
        if all { moves.pass { _ in true } }
        try await apply(exchange(&moves.commands, with: []).map { Command($0) })
    }
}
