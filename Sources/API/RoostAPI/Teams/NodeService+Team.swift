internal import NIOHTTP1
package import RoostChat
internal import RoostCore
package import RoostHTTPServer
package import RoostModel
package import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension NodeService {
    /// Returns the team's settings, or nil if there is no team. They are stored in partition 0. If that partition's
    /// leader takes more than a second, a possibly stale copy is read from any replica, so that signing in needs a
    /// leader only in the user's own partition.
    package func team() async throws(Problem) -> Team? {
        let current = await within(milliseconds: 1_000) { await gather(from: [0]) { _ in TeamRead() } }
        if let found = current.value.first { return found.answer }
        let stale = TeamRead(mayBeStale: true)
        let holders = await partitionPlacement().holders.first ?? []
        for holder in holders.filter({ $0 == nodeID }) + holders.filter({ $0 != nodeID }) {
            let result = await within(milliseconds: 1_000) { await read(stale.request, at: holder) }
            if case .success(let team) = stale.result(result) { return team }
        }
        return try await ask(TeamRead())
    }

    /// Returns whether the team requires a second factor that this account does not have.
    package func lacksFactor(_ account: AccountRecord) async throws(Problem) -> Bool {
        guard account.isPersonWithPassword, account.security.factor == nil else { return false }
        return try await team()?.requiresFactor == true
    }

    /// Returns the descriptions of the groups. Each group has a sponsor, the user on whose authority newcomers join it.
    /// A group is left out if its sponsor cannot add people to it.
    package func listings(of groups: [SponsoredGroup]) async throws(Problem) -> [Listing] {
        var found: [Listing] = []
        for group in groups { if let listing = try await ask(SponsoredGroupRead(group)) { found.append(listing) } }
        return found
    }

    /// Returns the default groups that newcomers can join. A private group needs a sponsor who is an active admin and
    /// may add people to it. If the admin who chose the group no longer qualifies, another admin takes their place.
    package func defaultGroups(of team: Team?) async throws(Problem) -> [SponsoredGroup] {
        var working: [SponsoredGroup] = []
        var allAdmins: [AccountRecord]?
        for group in team?.defaultGroups ?? [] {
            if try await isBacked(group) {
                working.append(group)
            } else if let inherited = try await newSponsor(of: group.id, allAdmins: &allAdmins) {
                working.append(inherited)
            }
        }
        return working
    }

    /// Finds an active admin of the team who may add people to the group. The group's own owner and admins are tried
    /// first, because finding all admins of the team reads every account.
    /// - Parameter allAdmins: keeps the team's admins for the next group, once they have been read.
    private func newSponsor(of id: ConversationID, allAdmins: inout [AccountRecord]?) async throws(Problem)
        -> SponsoredGroup?
    {
        guard let group = try await ask(ConversationRead(id, for: nil)), group.memberCount > 0 else { return nil }
        if await isUpgraded() {
            let managers = try await ask(ManagersRead(of: id))
            for manager in managers {
                guard try await ask(AccountRead(manager))?.isActiveAdmin == true else { continue }
                let inherited = SponsoredGroup(id, by: manager)
                if try await ask(SponsoredGroupRead(inherited)) != nil { return inherited }
            }
            let rules = group.access?.rules ?? ConversationRules()
            if managers.count < ManagersRead.limit, !rules.membersAdd, rules.visibility != .open { return nil }
        }
        do { if allAdmins == nil { allAdmins = try await admins() } } catch { throw Problem(Rejection.unavailable) }
        for admin in allAdmins ?? [] {
            let inherited = SponsoredGroup(id, by: admin.user)
            if try await ask(SponsoredGroupRead(inherited)) != nil { return inherited }
        }
        return nil
    }

    private func isBacked(_ group: SponsoredGroup) async throws(Problem) -> Bool {
        guard try await ask(SponsoredGroupRead(group)) != nil else { return false }
        if try await ask(ListingRead(of: group.id, for: group.sponsor)) != nil { return true }
        return try await ask(AccountRead(group.sponsor))?.isActiveAdmin == true
    }

    /// Returns the admins who are not disabled. The method reads every account.
    package func admins() async throws -> [AccountRecord] {
        try await concurrently(PartitionSet(count: configuration.partitions).all) { partition in
            var admins: [AccountRecord] = []
            var page: [AccountRecord] = []
            repeat {
                page = try await ask(
                    AccountsRead(after: page.last?.user, limit: UInt32(ReadLimits.accounts)), of: partition)
                admins += page.filter(\.isActiveAdmin)
            } while page.count == ReadLimits.accounts
            return admins
        }.flatMap(\.self)
    }

    /// Returns the groups and channels that the user is in, with the user's role in each.
    package func groups(of user: UserID) async throws -> [GroupMembership] {
        var found: [GroupMembership] = []
        var after: ConversationPlace?
        repeat {
            let read = ConversationListRead(of: user, after: after, limit: UInt32(ReadLimits.conversations))
            let page = try await list(read, in: footprint(of: user), isLean: true).whole()
            for group in page.conversations where !group.id.isDerived {
                guard let own = group.members.first(where: { $0.user == user }) else { continue }
                found.append(
                    GroupMembership(in: group.id, role: own.role, isOpen: group.access?.rules.visibility == .open))
            }
            after = page.places.count == Int(read.limit) ? page.places.last : nil
        } while after != nil
        return found
    }
}

extension Problem {
    package static let closedToGuests = Problem.forbidden("guests cannot do this: ask a member of the team")
    package static let factorRequired = Problem(
        .forbidden, "totp_required", "this team requires a second factor: add one with POST /api/me/totp")
}

extension JSONText {
    /// Writes the details of an account's security, which only its own user may be shown.
    mutating func security(of account: AccountRecord, at time: Int64) {
        if account.passwordHash.isEmpty { field("has_password", false) }
        if let factor = account.security.factor {
            field("totp", true)
            field("recovery_codes_left", factor.recoveryCodes.count)
        }
        let links = account.security.resetLinks(at: time)
        guard let newest = links.last else { return }
        object("reset_link") { $0.fields(of: newest) }
        objects("reset_links", links) { $0.fields(of: $1) }
    }

    private mutating func fields(of link: ResetLink) {
        field("created_at", microseconds: link.createdAt)
        field("creator_id", link.maker)
        field("used", link.isUsed)
    }
}
