package import RoostModel
internal import RoostProtocol

/// Push subscriptions live with their devices, in the user's partition. Marks live with their conversations.
extension PartitionState {
    // MARK: Subscriptions

    mutating func setUpPush(_ proposed: PushSetup, into output: inout ApplyOutput) {
        let setup = PushSetup(in: partition, key: pushSetup?.key ?? proposed.key, isOn: isPushOn || proposed.isOn)
        guard setup != pushSetup else { return }
        pushSetup = setup
        output.changes.append(.pushSetup(setup))
    }

    package var isPushOn: Bool { pushSetup?.isOn == true }

    mutating func subscribePush(
        _ command: SubscribePushCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        let (user, device) = (command.registration.user, command.registration.device)
        let result = registerDevice(command.registration, at: stamp, into: &output)
        guard result == .done, let place = place(of: device, of: user) else { return result }
        var subscription = command.subscription
        // An app that was installed again has a new device id and the old token. It would get everything twice.
        endPush(of: user, into: &output) { $0.device != device && $0.push?.token == subscription.token }
        var record = devices(of: user)[place]
        subscription.since = record.push?.since ?? stamp
        record.push = subscription
        self[user: user].devices[place] = record
        output.changes.append(.device(record))
        return .done
    }

    mutating func unsubscribePush(_ command: UnsubscribePushCommand, into output: inout ApplyOutput) {
        endPush(of: command.user, into: &output) {
            $0.device == command.device && (command.token == nil || command.token == $0.push?.token)
        }
    }

    mutating func endPush(
        of user: UserID, into output: inout ApplyOutput, where ends: (DeviceRecord) -> Bool = { _ in true }
    ) {
        for (place, var record) in devices(of: user).enumerated() where record.push != nil && ends(record) {
            record.push = nil
            self[user: user].devices[place] = record
            output.changes.append(.device(record))
        }
    }

    /// Nil if none of the user's devices has subscribed.
    package func pushRecipient(_ user: UserID) -> PushRecipient? {
        let subscribed = devices(of: user).compactMap { record in
            record.push.map { PushRecipient.Device(record.device, $0) }
        }
        guard !subscribed.isEmpty, let account = self[user: user].record else { return nil }
        return PushRecipient(user: user, blocked: account.blocked, devices: subscribed)
    }

    // MARK: Marks

    mutating func advancePushMarks(_ marks: [PushMark], into output: inout ApplyOutput) {
        for mark in marks {
            guard let position = position(of: mark.target.conversation),
                conversations[position].members.isCurrentOrFormer(mark.target.user)
            else { continue }
            output.changes.append(.pushMark(conversations[position].merge(mark)))
        }
    }

    package func pushMark(_ target: PushTarget) -> PushMark {
        position(of: target.conversation).map { conversations[$0].pushMark(target) } ?? PushMark(target)
    }

    /// Whether a device of the user still shows a message of the conversation that they have read.
    package func needsClearing(_ user: UserID, in conversation: ConversationID) -> Bool {
        let marks = position(of: conversation).flatMap { conversations[$0].pushMarks[user] } ?? []
        return marks.contains {
            $0.needsClearing(read: cursor(user, .reader, conversation) ?? 0)
        }
    }

    // MARK: What may be owed

    /// Of the next `limit` members, those who have something unread or a notification to take back, sorted. `last` is
    /// where to continue, or nil at the end.
    package func pushCandidates(
        in conversation: ConversationID, after user: UserID?, limit: Int
    ) -> (users: [UserID], last: UserID?) {
        guard let head = lastSeq(of: conversation) else { return ([], nil) }
        var page: [UserID] = []
        let last = visitMembers(of: conversation, after: user) {
            page.append($0)
            return page.count < limit
        }
        let users = page.filter {
            changesEnd(for: $0, in: conversation) == .max
                && (cursor($0, .reader, conversation) ?? 0 < head || needsClearing($0, in: conversation))
        }
        return (users, last)
    }

    /// Cached conversations in which a former leader may have left something undone, latest activity first.
    package func conversationsToPush(activeSince stamp: Int64) -> [ConversationID] {
        let found = conversations.values.filter { conversation in
            conversation.activeAt >= stamp
                || conversation.pushMarks.keys.contains { needsClearing($0, in: conversation.id) }
        }
        return found.map { ConversationPlace(activeAt: $0.activeAt, conversation: $0.id) }.sorted().map(\.conversation)
    }

    /// Microseconds since 1970.
    package func mutedUntil(_ user: UserID, in conversation: ConversationID) -> Int64 {
        viewing(conversation, as: user) { $0.members.settings(of: user).mutedUntil } ?? 0
    }

    /// What a member can see above their read mark. What they missed before they came back is not unread.
    package func unreadRange(of user: UserID, in conversation: ConversationID) -> SeqRange? {
        guard let membership = readableRanges(user, conversation).last, membership.through == nil else { return nil }
        let read = cursor(user, .reader, conversation) ?? 0
        return readable(user, conversation, after: max(membership.after, read)).last
    }

    /// Of the `limit` conversations with the latest activity, those that count for the user's badge.
    package func unreadRanges(of user: UserID, unmutedAt now: Int64, limit: Int) -> [(ConversationID, SeqRange)] {
        conversations(of: user, limit: limit).map(\.conversation).compactMap { id in
            mutedUntil(user, in: id) > now ? nil : unreadRange(of: user, in: id).map { (id, $0) }
        }
    }
}
