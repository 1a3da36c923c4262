/// Registers the commands, reads and tables that decide who gets into a group or channel, and who may write there:
/// invites, the directory of open groups, bans, silences and slow mode.
///
/// These rules are stored with the conversation and checked when an entry is applied, so they hold exactly, on any node
/// and despite failures. Anybody can join an open group, so writing in one makes nobody a contact. If it becomes
/// private, its members become contacts only by writing again.
///
/// Invites to sign up are in partition 0. A use is recorded with its user before the account is created, so a retry
/// does not count twice. Revoked ones are kept while there is room, so that a repeated import cannot revive them.
enum AccessFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeInvitesCommand.self, JoinCommand.self, UseSignUpInviteCommand.self, RestrictCommand.self,
        ArchivedAccess.self, Newcomer.self, AdmitNewcomerCommand.self, ForgetNewcomerCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        InvitesRead.self, InviteRead.self, DirectoryRead.self, ListingRead.self, RestrictionsRead.self,
        ArchivedAccessRead.self, DepartureRead.self, GroupInvitesRead.self,
    ]
    static let rows: [any TableRow.Type] = [
        RulesRow.self, GroupInvite.self, RestraintRow.self, Invite.self, Listing.self, Newcomer.self,
    ]
}
