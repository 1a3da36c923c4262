internal import Foundation
internal import RoostModel

/// Builds the values that an app shows. They have people's names filled in, and include what the user has done even
/// before a node has accepted that.
extension ChatState {
    func person(_ id: UserID) -> ChatUser {
        let known = people[id]
        return ChatUser(
            id: id, username: known?.username ?? "", name: known?.name ?? known?.username ?? "", avatar: known?.avatar,
            about: known?.about, isBot: known?.bot == true, isDeleted: known?.deleted == true,
            presence: presence[id]?.status, isQuiet: presence[id]?.isQuiet == true,
            status: known?.status.flatMap { Double($0.until ?? .max) > now ? $0 : nil },
            isDisabled: known?.disabled == true, isGuest: known?.guest == true)
    }

    /// Returns the entries of an open chat or thread: first the loaded ones, then the user's messages that are not
    /// accepted yet.
    func entries(in id: ConversationID, thread root: UInt64? = nil) -> [ChatEntry] {
        guard let timeline = self[id, root] else { return [] }
        let others = receivers(in: id)
        // In the main line (the messages outside threads), a thread's expired root stays as a placeholder, so that its
        // replies can be reached.
        let shown = timeline.messages.filter {
            let isKeptAsRoot = timeline.line == .main && $0.isShownAsRoot && $0.replies?.count ?? 0 > 0
            return timeline.line.has($0) && (isThere($0) || isKeptAsRoot)
        }
        let loaded = shown.map { $0.erased(at: now) }.map { record -> ChatEntry in
            record.event.map { .event(ChatEvent($0, naming: person)) } ?? .message(message(record, among: others))
        }
        guard !timeline.hasNewer else { return loaded }
        // A page of history may contain the user's message before its acceptance has arrived, so duplicates are removed
        // below.
        let unsent = unsent(in: id).filter {
            // A reply that has failed is shown in the main line too, because its thread may no longer open.
            timeline.line.has($0) || root == nil && $0.delivery != .sending
        }
        let known = unsent.isEmpty ? [] : Set(timeline.messages.filter { $0.sender == me }.map(\.id))
        return loaded + unsent.filter { !known.contains($0.id.message) }.map(ChatEntry.message)
    }

    func messages(in id: ConversationID) -> [ChatMessage] { entries(in: id).compactMap(\.message) }

    func summary(of id: ConversationID) -> ChatSummary? {
        guard let record = conversations[id] else { return nil }
        let members = (record.members ?? []).map { ChatSummary.Member(user: person($0.id), role: Self.role(of: $0)) }
        let others = members.map(\.user).filter { $0.id != me }
        let type = ConversationType(name: record.type ?? "") ?? .group
        let peer = type == .direct ? others.first : nil
        let newest: MessageRecord? = record.lastMessage.flatMap { isThere($0) ? $0 : nil }
        let told = newest.map { message($0, among: receivers(in: id)) }
        let last = unsent(in: id).last { $0.delivery == .sending || $0.sentAt > told?.sentAt ?? .distantPast } ?? told
        let names = others.isEmpty ? person(me).name : others.prefix(5).map(\.name).joined(separator: ", ")
        let role = record.hasLeft ? nil : members.first { $0.id == me }?.role ?? .member
        let isPeerGone = peer.map { $0.isDeleted || $0.isDisabled } ?? false
        let mayPost = role != nil && (type != .channel || role != .member) && !isPeerGone && record.isClosed != true
        let created = record.createdAt.flatMap { try? Date($0.prefix(19) + "Z", strategy: .iso8601) }
        let activeAt: Date? = [last?.sentAt, record.activeAt.map(Date.init(timeIntervalSince1970:))]
            .compactMap { $0 }.max()
        let isBlocked = peer.map { blocked.contains($0.id) } ?? false
        let mutedUntil = future(record.mutedUntil)
        let silencedUntil = future(record.silencedUntil)
        return ChatSummary(
            id: id, type: type, title: record.name ?? names, avatar: record.avatar ?? peer?.avatar,
            description: record.description, peer: peer,
            members: members, memberCount: record.memberCount ?? 0, role: role, lastMessage: last,
            activeAt: activeAt ?? created ?? .distantPast,
            // Nodes accept no read marks from former members, so everything counts as read for them.
            readSeq: record.hasLeft ? record.lastSeq : record.shownReadSeq, clearedTo: record.clearedTo,
            unread: record.shownUnread, mentions: min(record.mentions ?? 0, record.shownUnread),
            threadUnread: record.hasLeft ? 0 : record.threadUnread ?? 0,
            threadMentions: record.hasLeft ? 0 : record.threadMentions ?? 0, totalUnread: record.shownTotalUnread,
            badge: record.badge(accountLevel: notify), notify: record.notifyLevel, scheduled: record.scheduled,
            revision: record.revision ?? 0,
            typing: (typing[id] ?? []).filter { $0 != me }.map(person), mutedUntil: mutedUntil,
            isArchived: record.archived == true, isPinned: record.pinned == true, ttl: record.ttl,
            rules: ConversationRules(
                visibility: .init(name: record.visibility ?? "") ?? .private,
                history: .init(name: record.history ?? "") ?? .joined, slowSeconds: record.slowSeconds ?? 0,
                membersAdd: record.membersAdd == true, isClosed: record.isClosed == true),
            isBlocked: isBlocked, silencedUntil: silencedUntil, canSend: mayPost && !isBlocked && silencedUntil == nil,
            isDeleted: record.isDeleted)
    }

    private func future(_ time: Double?) -> Date? { time.flatMap { $0 > now ? Date(timeIntervalSince1970: $0) : nil } }

    private static func role(of member: PersonRecord) -> MemberRole { MemberRole(name: member.role ?? "") ?? .member }

    private func isThere(_ message: MessageRecord) -> Bool {
        message.isShown && !message.hasExpired(at: now)
    }

    /// Returns the other members, with `disabled` taken from their latest profiles. The result is empty for more than
    /// 100 members, because nodes do not send that many members' delivery and read marks.
    func receivers(in id: ConversationID) -> [PersonRecord] {
        guard let record = conversations[id], record.memberCount ?? 0 <= 100 else { return [] }
        var others = (record.members ?? []).filter { $0.id != me }
        for place in others.indices {
            let profile = people[others[place].id]
            others[place].disabled = profile?.disabled
        }
        return others
    }

    /// Returns the delivery status that the user's message has reached for all other members to whom it was sent.
    /// Disabled members count only if there are no others.
    private func delivery(of message: MessageRecord, among others: [PersonRecord]) -> ChatMessage.Delivery {
        let seq = message.seq
        let hasActive = others.contains { $0.wasSent(seq) && $0.disabled != true }
        let receivers = others.lazy.filter { $0.wasSent(seq) && !(hasActive && $0.disabled == true) }
        let row = conversations[message.conversation]
        if row?.readByAll == seq { return message.isInMain ? .read : .delivered }
        let least: ChatMessage.Delivery = row?.deliveredToAll == seq ? .delivered : .sent
        if receivers.isEmpty { return least }
        // Other members' read marks do not cover threads, so a reply in a thread is at most `delivered`.
        if message.isInMain, receivers.allSatisfy({ seq <= $0.readSeq ?? 0 }) { return .read }
        return receivers.allSatisfy { seq <= max($0.deliveredSeq ?? 0, $0.readSeq ?? 0) } ? .delivered : least
    }

    func message(_ record: MessageRecord, among others: [PersonRecord]) -> ChatMessage {
        let changed = pending.filter {
            $0.operation.seq == record.seq && $0.operation.conversation == record.conversation
        }
        .reduce(record) { $0.showing($1.operation, at: $1.madeAt) }
        return view(changed, record.sender == me ? delivery(of: record, among: others) : .sent)
    }

    private func unsent(in id: ConversationID) -> [ChatMessage] {
        let changes = pending.filter { $0.target != nil && !$0.operation.isSend }
        var quotes: [MessageID: ChatMessage.Quote] = [:]
        return pending.filter { $0.operation.isSend && $0.operation.conversation == id }.compactMap { each in
            let error = each.refusal.map { RoostError(.init(rawValue: $0.code), $0.detail) }
            var record = each.operation.message(of: me, seq: 0, sentAt: each.madeAt, lifetime: nil)
            for change in changes where change.target == record.id {
                record = record.showing(change.operation, at: change.madeAt)
            }
            guard !record.isDeleted else { return nil }
            quotes[record.id] = ChatMessage.Quote(seq: 0, sender: person(me), content: record.content)
            let quote: ChatMessage.Quote? = each.target.flatMap { quotes[$0] }
            return view(record, error.map { .failed($0) } ?? .sending, uploading: each.uploads, unsentQuote: quote)
        }
    }

    private func view(
        _ record: MessageRecord, _ delivery: ChatMessage.Delivery, uploading: [OutgoingFile] = [],
        unsentQuote: ChatMessage.Quote? = nil
    ) -> ChatMessage {
        var stream: StreamStage? =
            record.streaming == true
            ? .open : record.interrupted == true ? .interrupted : record.done == true ? .done : nil
        let grown = stream == .open ? growing[MessagePlace(record.conversation, record.seq)] : nil
        // The user gets no more changes from this conversation, so the end of this streamed answer will not arrive.
        if stream == .open, isCutOff(from: record.conversation) { stream = .interrupted }
        let timeline = timelines[record.conversation]
        var progress: Double?
        if !uploading.isEmpty, delivery == .sending {
            let done = (record.attachments ?? []).reduce(0) { $0 + Double($1.size) }
            let sent = upload.flatMap { $0.message == record.id ? Double($0.bytes) : nil } ?? 0
            progress = (done + sent) / max(1, uploading.reduce(done) { $0 + Double($1.data.count) })
        }
        let quote = record.replyTo.map { seq in
            let found = timeline?.lookUp(seq).flatMap { isThere($0) ? $0 : nil }
            return ChatMessage.Quote(seq: seq, sender: found.map { person($0.sender) }, content: found?.content)
        }
        return ChatMessage(
            id: .init(sender: record.sender, message: record.id), conversation: record.conversation,
            seq: record.seq > 0 ? record.seq : nil, sender: person(record.sender), isMine: record.sender == me,
            delivery: delivery, sentAt: Date(timeIntervalSince1970: record.sentAt), type: record.type,
            content: grown.map(JSONValue.string) ?? record.content ?? .null, stream: stream,
            replyTo: unsentQuote ?? quote,
            attachments: record.attachments ?? [], uploading: uploading, progress: progress,
            mentions: (record.mentions ?? []).compactMap { $0 == "all" ? .everybody : UserID($0) },
            mentionsMe: record.mentions.names(me) && !blocked.contains(record.sender),
            meta: record.meta, editedAt: stream == nil ? record.editedAt.map(Date.init(timeIntervalSince1970:)) : nil,
            expiresAt: record.expiresAt.map(Date.init(timeIntervalSince1970:)), isDeleted: record.isDeleted,
            isPinned: record.pinned == true, isForwarded: record.forwarded == true, reactions: record.shownReactions,
            thread: record.thread, isAlsoInMain: record.isAlsoInMain, replies: view(record.replies),
            poll: record.poll?.shown(mine: record.myVotes ?? []), preview: record.preview, call: record.call,
            buttons: record.buttons, agent: record.agent, isScheduled: record.scheduled == true,
            revision: record.buttons == nil ? nil : record.revision)
    }
}
