internal import ArgumentParser

/// What a running cluster reports about itself to `roost setup`.
struct ClusterState: Equatable {
    var clientURL: String?
    var team: String?
    var isRegistrationOpen: Bool = true
    /// The username of any active admin.
    var admin: String?
    var hasBackup: Bool = false
}

/// What `roost setup` does about the team before the site becomes public.
enum TeamDecision: Equatable {
    case leaveAlone
    /// Sets up the team, which closes registration, and makes an invite link for its first admin.
    case inviteAdmin(team: String)
    /// Sets the team up for an admin who has an account already.
    case adopt(team: String, admin: String)

    /// Decides from the operator's options and the cluster's state.
    /// - Parameter isPublic: whether an earlier run has already added the site to Caddy.
    /// - Throws: if strangers could sign up, and the operator has not agreed to that.
    init(_ admission: Admission, _ state: ClusterState, isPublic: Bool) throws(Failure) {
        switch (admission, state.team, state.admin) {
        case (.team(let name), _, nil):
            self = .inviteAdmin(team: name)
        case (.team(let name), nil, let admin?):
            self = .adopt(team: name, admin: admin)
        case (.team, let team?, _?) where state.isRegistrationOpen && !isPublic:
            throw Failure(
                "the admins of \(team) have opened registration: close it under Manage team, or replace --team with "
                    + "--open-registration", .configuration)
        case (.unstated, _, _) where state.isRegistrationOpen:
            let remedy = state.team == nil ? "add --team NAME" : "close registration under Manage team"
            throw Failure("anybody could sign up: \(remedy), or add --open-registration if you want that", .usage)
        case (_, let team?, nil) where !state.isRegistrationOpen:
            self = .inviteAdmin(team: team)
        default:
            self = .leaveAlone
        }
    }
}
