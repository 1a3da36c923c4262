package import RoostModel

extension PartitionState {
    /// Returns one line per violated invariant. For tests and simulations: it walks everything in memory.
    /// - Parameter removers: the admins who remove people. A group that is left to them alone may have no owner.
    package func checkInvariants(removers: Set<UserID> = []) -> [String] {
        var problems =
            sendOrders.checkInvariants() + resident[CallRow.self].checkInvariants(limit: limits.callsRemembered)
        var made: [UserID: Quota] = [:]
        for (at, conversation) in conversations.values.enumerated() {
            if conversations.peek(conversation.id) != at {
                problems.append("\(conversation.id): not found at its place")
            }
            for problem in self.problems(in: conversation, removers) {
                problems.append("\(conversation.id): \(problem)")
            }
            made[conversation.creator, default: Quota()].conversations += 1
            made[conversation.creator]?.members += conversation.members.everCount
            for user in conversation.members.everyone where source == nil || memberships.knows(user) {
                if memberships.peek(user).flatMap({ memberships[$0].place(of: conversation.id) }) == nil {
                    problems.append("\(conversation.id): not among those of \(user)")
                }
            }
            if conversation.lastSentAt > lastSentAt { problems.append("\(conversation.id): active in the future") }
        }
        if conversations.values.count > conversationCount { problems.append("conversations are miscounted") }
        for (user, quota) in zip(quotas.keys, quotas.values) where conversations.values.count == conversationCount {
            if quota != made[user] ?? Quota() { problems.append("\(user): what they created is miscounted") }
        }
        for (user, list) in zip(memberships.keys, memberships.values) {
            for (a, b) in zip(list.views, list.views.dropFirst()) where a.id >= b.id {
                problems.append("\(user): conversations not in order")
            }
        }
        for (user, account) in zip(users.keys, users.values) where !account.devices.isEmpty {
            if account.record == nil { problems.append("\(user): devices without an account") }
            for (a, b) in zip(account.devices, account.devices.dropFirst()) where a.device >= b.device {
                problems.append("\(user): devices not sorted")
            }
        }
        if signingKeys.count > limits.signingKeys { problems.append("too many signing keys") }
        for row in sendOrders.rows where row.index > appliedIndex {
            problems.append("send order of \(row.session) from index \(row.index), applied \(appliedIndex)")
        }
        return problems
    }

    private func problems(in conversation: ConversationState, _ removers: Set<UserID>) -> [String] {
        var problems = conversation.members.checkInvariants(lastSeq: conversation.lastSeq)
        let retention = conversation.retention
        if retention.floor > conversation.lastSeq { problems.append("floor \(retention.floor) beyond the head") }
        if retention.idFloor > retention.floor { problems.append("ids forgotten above the floor") }
        let users = Array(conversation.members.users)
        let owners = users.count { conversation.members.role(of: $0) == .owner }
        // Its readers do not inherit a channel. Nor do guests inherit, but the simulator leaves no group to them alone.
        let heirs = users.count { conversation.type != .channel || conversation.members.role(of: $0) != .member }
        let isLeftToRemovers = owners == 0 && users.allSatisfy(removers.contains)
        if owners != min(1, heirs), !isLeftToRemovers { problems.append("\(owners) owners of \(users.count) members") }
        if conversation.isDirect {
            let expected = conversation.type == .self ? 1 : 2
            if let first = users.first, let last = users.last, users.count == expected {
                if conversation.id != ConversationID(direct: first, last) { problems.append("not its members' id") }
            } else {
                problems.append("\(conversation.type.name) with \(users.count) members")
            }
        }
        for slot in conversation.cursors.slots {
            if slot.seq > conversation.lastSeq { problems.append("cursor of \(slot.user) beyond the head") }
            if !conversation.members.isCurrentOrFormer(slot.user) { problems.append("cursor of a stranger") }
        }
        return problems
    }
}
