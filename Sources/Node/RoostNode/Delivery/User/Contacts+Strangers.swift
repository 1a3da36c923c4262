import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Finds out who is hidden from a guest or a customer. `Viewer` explains these two kinds of users.
extension Contacts {
    /// Passes on the ids of those of `people` who are hidden from the viewer, or nil if the leaders could not tell.
    func strangers(
        among people: [Person], to viewer: Viewer, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable (Set<UserID>?) -> Void
    ) {
        guard viewer.mayBeRestricted(by: configuration.auth) else { return completion([]) }
        let doubtful = people.filter { !viewer.alwaysFinds($0) }.map(\.user)
        let read = FellowMembersRead(of: viewer.user, among: doubtful)
        search(by: read, of: viewer.user, among: doubtful, .skipsLeaderless, deadline: deadline) { contacts, fellows in
            let hidden = fellows.map { Set(doubtful).subtracting($0) }
            guard !viewer.isGuest, hidden != [] else { return completion(hidden) }
            contacts.isCustomer(viewer.user, deadline: deadline) { isCustomer in
                guard let isCustomer else { return completion(nil) }
                completion(isCustomer ? hidden : [])
            }
        }
    }

    /// Passes on whether a user with a token from the back end is a customer, or nil if the leaders could not tell.
    private func isCustomer(_ user: UserID, deadline: UInt64?, _ completion: @escaping @Sendable (Bool?) -> Void) {
        let profile = PeopleRead([user])
        let calls: [(PartitionID, CallKind)] = [
            (context.partition(of: user), .read(profile.request)), (0, .read(TeamRead().request)),
        ]
        leaders.callEach(calls, .skipsLeaderless, deadline: deadline) { outcomes in
            switch (profile.result(outcomes[0].answer), TeamRead().result(outcomes[1].answer)) {
            case (.success(let own), _) where own.first?.isBot == true: completion(false)
            case (_, .success(.some)): completion(false)
            case (.success, .success): completion(true)
            default: completion(nil)
            }
        }
    }

    /// Passes on whether `other` is hidden from the viewer, or nil if the leaders could not tell. An account that does
    /// not exist counts as hidden, so that the viewer cannot tell the two apart.
    func isStranger(_ other: UserID, to viewer: Viewer, _ completion: @escaping @Sendable (Bool?) -> Void) {
        guard viewer.mayBeRestricted(by: configuration.auth) else { return completion(false) }
        leaders.ask(
            PeopleRead([other]), of: context.partition(of: other),
            callback { contacts, result in
                guard case .success(let found) = result else { return completion(nil) }
                contacts.strangers(among: [found.first ?? Person(user: other, username: "")], to: viewer) { hidden in
                    completion(hidden?.contains(other))
                }
            })
    }
}
