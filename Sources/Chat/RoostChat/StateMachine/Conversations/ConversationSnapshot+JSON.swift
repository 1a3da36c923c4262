package import RoostModel
package import RoostProtocol

extension JSONText {
    /// Writes a conversation as a JSON object for clients.
    /// - Parameters:
    ///   - people: the members' profiles, or nil to leave the members out.
    ///   - hasProfiles: pass false to list the members without their profiles, if those are elsewhere in the response.
    package mutating func conversation(
        _ conversation: ConversationSnapshot, _ people: [UserID: Person]?, hasProfiles: Bool = true
    ) {
        let details = conversation.reading?.details
        object {
            $0.field("id", conversation.id)
            $0.field("revision", details?.revision ?? 0)
            $0.field("type", conversation.type.name)
            $0.field("name", conversation.name)
            $0.field("avatar", conversation.avatar)
            $0.field("description", conversation.description)
            $0.field("ttl", conversation.ttl > 0 ? conversation.ttl : nil)
            let rules = conversation.access?.rules ?? ConversationRules()
            $0.field("visibility", rules.visibility.name)
            $0.field("history", rules.history.name)
            $0.field("slow_seconds", rules.slowSeconds)
            $0.field("members_add", rules.membersAdd)
            if rules.isClosed { $0.field("closed", true) }
            if conversation.isGroupChat { $0.field("group_chat", true) }
            $0.field("silenced_until", microseconds: conversation.access?.silencedUntil)
            $0.field("created_at", time: conversation.createdAt)
            $0.field("last_seq", conversation.lastSeq)
            $0.field("member_count", Int(conversation.memberCount))
            if let people {
                $0.array("members", conversation.members) { json, member in
                    json.member(
                        member, hasProfiles ? people : nil,
                        missed: details?.absences.first { $0.user == member.user }?.missed)
                }
            }
            conversation.settings.writeFields(to: &$0)
            // The remaining fields come from the tables, and are left out while a full disk keeps those out of date.
            guard let reading = conversation.reading else { return }
            let threads = details?.threads ?? ThreadCounts()
            $0.field("read_seq", reading.readSeq)
            $0.field("unread", reading.unread)
            $0.field("mentions", reading.mentions)
            $0.field("thread_unread", threads.unread.messages)
            $0.field("thread_mentions", threads.unread.mentions)
            $0.field("total_unread", reading.unread + threads.onlyInThreads)
            let countsAll = conversation.isGroupChat && conversation.settings.notify == nil
            let priority =
                countsAll
                ? reading.unread + threads.onlyInThreads : threads.priorityUnread(besideMentions: reading.mentions)
            if priority > 0, !conversation.id.isDerived { $0.field("priority_unread", priority) }
            if let counts = details?.scheduled, counts != ScheduledCounts() { $0.field("scheduled", counts) }
            $0.field("last_message", reading.lastMessage)
            if let details { $0.field("active_at", microseconds: details.activeAt) }
            guard let receipt = details?.receipt, let seq = reading.lastMessage?.seq else { return }
            $0.field(receipt == .read ? "read_by_all" : "delivered_to_all", seq)
        }
    }

    package mutating func member(_ member: MemberSnapshot, _ people: [UserID: Person]?, missed: [MissedSeqs]? = nil) {
        object {
            if let people { people.known(member.user).writeFields(to: &$0) } else { $0.field("user_id", member.user) }
            $0.field("role", member.role.name)
            $0.field("delivered_seq", member.delivered)
            $0.field("read_seq", member.read)
            if let missed { $0.field("missed", missed) }
        }
    }
}

extension ConversationFrame {
    /// Makes the frame that sends a conversation to a client.
    /// - Parameter people: the members' profiles, or nil to leave the members out.
    package init(_ conversation: ConversationSnapshot, _ people: [UserID: Person]?) {
        var json = JSONText()
        json.conversation(conversation, people)
        self.init(conversation.id, json.bytes, lastSeq: conversation.lastSeq)
        isMarkedUnread = conversation.settings.unreadFrom != nil
    }
}

extension [UserID: Person] {
    /// Returns the user's profile, or one with an empty name if their account was not found.
    package func known(_ user: UserID) -> Person { self[user] ?? Person(user: user, username: "") }
}

extension ConversationSnapshot {
    /// Whether the viewer has unread mentions here. Only then can blocking a user change the conversation's counts.
    package var hasMentions: Bool { reading?.mentions ?? 0 > 0 || reading?.details?.threads.unread.mentions ?? 0 > 0 }
}
