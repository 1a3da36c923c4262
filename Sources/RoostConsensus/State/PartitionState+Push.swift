package import RoostModel
package import RoostProtocol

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
        devicesByUser[user]?[place] = record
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
            devicesByUser[user]?[place] = record
            output.changes.append(.device(record))
        }
    }

    /// Nil if none of the user's devices has subscribed.
    package func pushRecipient(_ user: UserID) -> PushRecipient? {
        let subscribed = devices(of: user).compactMap { record in
            record.push.map { PushRecipient.Device(record.device, $0) }
        }
        guard !subscribed.isEmpty, let account = accountsByUser[user] else { return nil }
        return PushRecipient(user: user, blocked: account.blocked, devices: subscribed)
    }

    // MARK: Marks

    mutating func advancePushMarks(_ marks: [PushMark], into output: inout ApplyOutput) {
        for mark in marks where position(of: mark.target.conversation) != nil {
            output.changes.append(.pushMark(pushMarks.merge(mark)))
        }
    }

    mutating func dropPushMarks(of sightings: [DeviceSighting], into output: inout ApplyOutput) {
        for sighting in sightings {
            output.changes += pushMarks.remove(sighting.user, sighting.device).map { .pushMarkDropped($0) }
        }
    }

    package func pushMark(_ target: PushTarget) -> PushMark { pushMarks[target] }

    /// Whether a device of the user still shows a message of the conversation that they have read.
    package func needsClearing(_ user: UserID, in conversation: ConversationID) -> Bool {
        pushMarks.marks(of: user, in: conversation).contains {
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

    /// Where a former leader may have left something undone, latest activity first.
    package func conversationsToPush(activeSince stamp: Int64) -> [ConversationID] {
        var found = Set(activity.indices.filter { activity[$0] >= stamp })
        for mark in pushMarks.all where mark.cleared < mark.shown {
            let conversation = mark.target.conversation
            guard needsClearing(mark.target.user, in: conversation), let position = position(of: conversation)
            else { continue }
            found.insert(position)
        }
        return found.sorted { (activity[$1], $0) < (activity[$0], $1) }.map { conversations[$0].id }
    }

    /// Microseconds since 1970.
    package func mutedUntil(_ user: UserID, in conversation: ConversationID) -> Int64 {
        position(of: conversation).map { conversations[$0].members.settings(of: user).mutedUntil } ?? 0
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
