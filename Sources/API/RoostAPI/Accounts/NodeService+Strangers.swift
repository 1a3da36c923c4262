internal import RoostChat
package import RoostCore
package import RoostHTTPServer
internal import RoostModel
package import RoostNode
package import RoostProtocol

/// Methods that keep strangers from guests and customers, who find only some people. `Viewer` has the rule.
extension NodeService {
    /// Returns those of `people` whom the viewer may look up.
    package func visible(_ people: [Person], to viewer: Viewer) async throws(Problem) -> [Person] {
        let hidden = try await hidden(among: people, from: viewer)
        return people.filter { !hidden.contains($0.user) }
    }

    /// Returns the people for a list that keeps them after they have become strangers, such as the viewer's blocks. A
    /// stranger has only the id and the username there, which the viewer knew when they made the entry.
    package func masked(_ people: [UserID: Person], for viewer: Viewer) async throws(Problem) -> [UserID: Person] {
        let hidden = try await hidden(among: Array(people.values), from: viewer)
        return people.mapValues {
            hidden.contains($0.user) ? Person(user: $0.user, username: $0.username, isDeleted: $0.isDeleted) : $0
        }
    }

    /// Returns the users who are hidden from the viewer. For a guest or a customer, those include the users who do not
    /// exist, so that the viewer cannot tell the two apart.
    func strangers(among users: [UserID], to viewer: Viewer) async throws -> Set<UserID> {
        guard viewer.mayBeRestricted(by: configuration.auth) else { return [] }
        let found = try await people(users)
        return try await hidden(among: users.map(found.known), from: viewer)
    }

    private func hidden(among people: [Person], from viewer: Viewer) async throws(Problem) -> Set<UserID> {
        guard viewer.mayBeRestricted(by: configuration.auth) else { return [] }
        guard let hidden = await strangers(among: people, to: viewer) else { throw Problem(Rejection.unavailable) }
        return hidden
    }
}
