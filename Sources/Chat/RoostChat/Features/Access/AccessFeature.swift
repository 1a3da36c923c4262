/// Registers the commands, reads and tables that decide who gets into a group or channel, and who may write there:
/// invites, the directory of open groups, bans, silences and slow mode.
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
