package import RoostModel

/// Questions about one user's conversations are answered from views (see `Memberships`), without loading them whole.
extension PartitionState {
    /// Loading this many views takes about as long as a trip to a reader thread and back.
    private static let fewMemberships = 8

    /// False if the user's conversations are not cached and too many to load on the caller's thread.
    package func loadFewMemberships(of user: UserID) -> Bool {
        if source == nil || memberships.knows(user) { return true }
        load(StateRequest(memberships: [user], membershipLimit: Self.fewMemberships))
        return memberships.knows(user)
    }

    func views(of user: UserID) -> [ConversationState] {
        if !memberships.knows(user) { load(StateRequest(memberships: [user])) }
        return memberships.find(user).map { memberships[$0].views } ?? []
    }

    /// Visits the conversations that the user is or was in, by id. `body` must not look at other members.
    func forEachConversation(
        of user: UserID, where isWanted: (ConversationID) -> Bool = { _ in true }, _ body: (ConversationState) -> Void
    ) {
        let (views, cached) = (views(of: user), conversations.values)
        for place in views.indices where isWanted(views[place].id) {
            if let position = conversations.peek(views[place].id), position < cached.count {
                body(cached[position])
            } else {
                body(views[place])
            }
        }
    }

    /// Nil if there is no such conversation. `body` must not look at other members, or load anything.
    func viewing<Answer>(_ id: ConversationID, as user: UserID?, _ body: (ConversationState) -> Answer?) -> Answer? {
        if let position = conversations.find(id) { return conversations.reading(position, body) }
        if let list = user.flatMap(memberships.find), let place = memberships[list].place(of: id) {
            return body(memberships[list].views[place])
        }
        return position(of: id).flatMap { body(conversations[$0]) }
    }

    /// Call when the user has joined for the first time. Does not load their other conversations.
    mutating func noteMembership(of user: UserID, at position: Int) {
        if source != nil {
            unwrittenJoins[conversations[position].id] = appliedIndex
            guard memberships.knows(user) else { return }
        }
        let view = conversations[position].view(for: user)
        memberships.refresh(memberships.insert(Memberships([]), for: user)) { $0.set(view) }
    }

    /// Those of `users`, in their order, whose presence `user` may see: both are members of some conversation now, and
    /// they have written in it. So nobody sees a stranger's by writing to them or putting them into a group.
    /// Anybody can join an open conversation, so that does not count.
    ///
    /// Covers only cached conversations. The tables have the answer for `uncachedConversations`.
    package func contacts(of user: UserID, among users: [UserID]) -> [UserID] {
        let positions = views(of: user).compactMap { conversations.peek($0.id) }
        guard !positions.isEmpty else { return [] }
        var left = Set(users)
        for position in positions where !left.isEmpty {
            let members = conversations[position].members
            guard members.isCurrent(user), !conversations[position].isOpen else { continue }
            let fewer = members.count < left.count ? Array(members.users) : Array(left)
            left.subtract(fewer.filter(members.hasWritten))
        }
        return users.filter { !left.contains($0) }
    }

    /// Of those that the user is in now, and that make contacts.
    package func uncachedConversations(of user: UserID) -> [ConversationID] {
        views(of: user).filter { conversations.peek($0.id) == nil && $0.members.isCurrent(user) && !$0.isOpen }
            .map(\.id)
    }
}
