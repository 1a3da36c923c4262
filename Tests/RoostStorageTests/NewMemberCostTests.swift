import GRDB
import RoostCore
import RoostModel
import Synchronization
import Testing

@testable import RoostChat
@testable import RoostStorage

/// A change of members brings every session the conversation, but changes no counts of the other members.
@Suite struct NewMemberCostTests {
    private var group: LedGroup
    private var members: [UserID] = []

    init() throws { group = try LedGroup() }

    /// Makes a group with a thread, a mention and a reaction. Most members have only marked all threads as read.
    private mutating func fill(with count: UInt64) throws {
        group = try LedGroup()
        members = (1...count).map { user($0) }
        changeMembers(.add, members)
        group.send(by: group.ada)
        try group.reply(to: 2, by: user(2), mentioning: [user(3)])
        let marks = members.dropFirst(4).map {
            ThreadMark(user: $0, conversation: group.id, root: ThreadFollow.allThreads, seq: 3)
        }
        group.apply(MarkThreadsCommand(marks))
        let reaction = UserReactions(user: user(4), emoji: ["👍"])
        try group.change(.reactions(ReactionChange(users: [reaction])), 2, by: user(4))
    }

    private mutating func changeMembers(_ action: MembershipAction, _ users: [UserID]) {
        let command = ChangeMembersCommand(conversation: group.id, actor: group.ada, users: users, action: action)
        let output = group.replica.apply(Command(command))
        group.replica.state.summaries.add(output.committed)
    }

    private mutating func conversations(for users: [UserID]) throws -> [ConversationSnapshot?] {
        let requests = users.map { UpdateRequest(user: $0, needsConversation: true) }
        let updates = try group.read(UpdatesRead(of: group.id, requests))
        return updates.items.map(updates.conversation)
    }

    /// Returns the statements for the sessions of all members, whose answers must be those of a lookup for each alone.
    private mutating func statements() throws -> Int {
        try group.replica.flush()
        let count = Mutex(0)
        try group.replica.store.readSnapshot { $0.trace { _ in count.withLock { $0 += 1 } } }
        // The transaction that has installed the trace does not count.
        count.withLock { $0 = 0 }
        let shared = try conversations(for: members)
        let statements = count.withLock { $0 }
        for (member, found) in zip(members, shared) {
            group.replica.state.summaries.forget(group.id)
            #expect(try conversations(for: [member]) == [found] && found != nil)
        }
        group.replica.state.summaries.forget(group.id)
        _ = try conversations(for: members)
        return statements
    }

    @Test mutating func countsThatWereLookedUpOutlastChangesOfMembers() throws {
        try fill(with: 12)
        #expect(try statements() > 0)
        changeMembers(.add, [user(100)])
        #expect(try statements() == 0)
        changeMembers(.remove, [user(100)])
        #expect(try statements() == 0)
    }

    @Test mutating func whatChangesTheCountsIsLookedUp() throws {
        try fill(with: 12)
        _ = try statements()
        group.apply(MarkThreadsCommand([ThreadMark(user: user(3), conversation: group.id, root: 2, seq: 3)]))
        changeMembers(.add, [user(100)])
        members.append(user(100))
        #expect(try statements() > 0)
        let output = group.send(by: user(5))
        group.replica.state.summaries.add(output.committed)
        changeMembers(.add, [user(101)])
        #expect(try statements() > 0)
    }

    /// One statement shows that a further member has no counts of their own, and one that they have not reacted.
    @Test mutating func membersWhoFollowNoThreadShareOneLookup() throws {
        try fill(with: 10)
        let few = try statements()
        try fill(with: 30)
        #expect(try statements() <= few + 2 * 20)
    }
}
