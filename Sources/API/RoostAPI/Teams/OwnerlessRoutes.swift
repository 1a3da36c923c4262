internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Routes with which a team's admins list the groups and channels that have no owner, and make one of a group's members
/// its owner.
struct OwnerlessRoutes: FeaturePart {
    private static let maxGroups: Int = 1_000
    private static let maxCandidates: Int = 100
    private static let notOwnerless = Problem(
        .notFound, "unknown_conversation", "there is no such group, or it has an owner already")

    let services: Services

    func add(to table: RouteTable) {
        let path = "/api/team/ownerless"
        table.get(path, .user, .plain, services.forTeam { _, _ in try await list() })
        table.get(path + "/:id", .user, .plain, services.forTeam { try await candidates($0.id("id"), $1.account.user) })
        table.put(path + "/:id", .user, .plain, services.forTeam { try await nameOwner($0, by: $1.account.user) })
    }

    private func list() async throws -> Response {
        let found = try await concurrently(PartitionSet(count: node.configuration.partitions).all) { [node] partition in
            var groups: [Listing] = []
            var after: ConversationID?
            repeat {
                let page = try await node.ask(OwnerlessRead(after: after), of: partition)
                groups += page.groups
                after = page.next
            } while after != nil && groups.count <= Self.maxGroups
            return groups
        }
        let groups = found.joined().sorted { ($0.name ?? "", $0.id) < ($1.name ?? "", $1.id) }
        return .object {
            $0.objects("conversations", groups.prefix(Self.maxGroups)) { json, group in
                json.field("id", group.id)
                json.field("name", group.name)
                json.field("type", group.type.name)
                json.field("member_count", Int(group.memberCount))
            }
            if groups.count > Self.maxGroups { $0.field("incomplete", true) }
        }
    }

    private func candidates(_ id: ConversationID, _ admin: UserID) async throws -> Response {
        let members = try await node.ask(
            OwnerCandidatesRead(of: id, for: admin), explaining: [.unknownConversation: Self.notOwnerless])
        let people = try await node.people(members)
        let fit = members.compactMap { people[$0] }.filter(\.mayOwnGroup)
        return .object {
            $0.field("users", Array(fit.prefix(Self.maxCandidates)))
            // The read covers a page of members, and may leave the admin out of it.
            if fit.count > Self.maxCandidates || members.count >= ReadLimits.members - 1 {
                $0.field("incomplete", true)
            }
        }
    }

    private func nameOwner(_ request: Request, by admin: UserID) async throws -> Response {
        let body = try request.json()
        guard let named = try await node.userID(named: body.required("owner")) else { throw Problem(.unknownUser) }
        let owner = try await node.livingAccount(named)
        request.audit.set("owner=\(owner.user)")
        guard Person(owner).mayOwnGroup else { throw Problem.conflict("owner: this account is disabled, or a guest's") }
        try await node.apply(
            NameOwnerCommand(owner.user, of: request.id("id"), by: admin),
            explaining: [
                .unknownConversation: Self.notOwnerless,
                .notMember: .conflict("owner: name a member of this group. Only an operator can add somebody to it"),
                .notAllowed: .forbidden(
                    "you cannot name yourself for a private group: ask another admin or an operator"),
            ])
        return .object { $0.field("status", "updated") }
    }
}

extension Person {
    fileprivate var mayOwnGroup: Bool { !isDisabled && !isDeleted && !isGuest }
}
