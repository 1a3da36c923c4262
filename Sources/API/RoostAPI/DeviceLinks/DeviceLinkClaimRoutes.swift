internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The routes at `/api/link`, with which a new device signs in by the code that a signed-in device shows. The new
/// device exchanges the code for a ticket, and once the signed-in device has approved, the ticket for a token. A ticket
/// reuses the format of `InviteCode`, with the link's id in place of a conversation's id.
struct DeviceLinkClaimRoutes: FeaturePart {
    /// The most characters of a device's name that are kept.
    private static let maxNameLength: Int = 64
    /// The most devices that are evicted to make room for the new one. A single eviction may not be enough, because
    /// another device can take the free place first.
    private static let maxEvictions: Int = 3
    private static let tooManyDevices = Problem.limitExceeded(
        "the account has too many devices (limits.max_devices_per_user): remove one")

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/link", .anybody) { try await claim($0) }
        table.post("/api/link/token", .anybody) { try await collect($0) }
    }

    private func claim(_ request: Request) async throws -> Response {
        let body = try request.json()
        let typed: String = try body.required("code")
        guard let device = try body.device() else { throw Problem.missing("device_id") }
        let name = try deviceName(in: body)
        let (link, account) = try await unclaimedLink(typed: typed, from: request.address)
        let ticket = InviteCode(to: ConversationID(link.id.uuid))
        let claim = DeviceLink.Claim(ticket: ticket.id, device: device, deviceName: name, digits: .random(in: 0..<100))
        try await node.advance(link, by: .claim(claim))
        return .secret {
            $0.field("ticket", ticket.text)
            $0.field("digits", claim.shownDigits)
            $0.field("username", account.username)
        }
    }

    private func deviceName(in body: JSONBody) throws -> String {
        guard let whole = DisplayName.cleaned(try body.required("device_name")),
            let name = DisplayName.cleaned(String(whole.prefix(Self.maxNameLength)))
        else { throw Problem.invalid("device_name must be a text with at least one visible character") }
        return name
    }

    /// Finds the unclaimed link for a typed code. The rate limits of logins apply, so that codes cannot be guessed.
    private func unclaimedLink(typed: String, from address: ClientAddress) async throws -> (DeviceLink, AccountRecord) {
        try services.limits.admitLogin(from: address)
        return try await services.guessing("link codes", by: nil, from: address, wrongIf: .unknownDeviceLink) {
            guard let code = DeviceLinkCode(typed: typed), let (link, account) = try await backedLink(code.id),
                link.claim == nil
            else {
                services.audit.record(.linkFailed, of: nil, from: address)
                throw Problem.unknownDeviceLink
            }
            return (link, account)
        }
    }

    private func collect(_ request: Request) async throws -> Response {
        let body = try request.json()
        let text: String = try body.required("ticket")
        guard let ticket = InviteCode(text), let id = ticket.conversation?.uuid,
            let (link, account) = try await backedLink(InviteID(id)), let claim = link.claim, claim.ticket == ticket.id
        else { throw Problem.unknownDeviceLink }
        guard let approval = link.approval else {
            var response = Response.object { $0.field("state", "claimed") }
            response.status = .accepted
            return response
        }
        // If the account has not noted the sign-on that has approved, the new token can only expire with it.
        let followsSignOn = !approval.isRenewable && account.validSignOn(at: node.wall()) != nil
        let isRenewable = approval.isRenewable || followsSignOn
        let issued = try await services.tokens.issue(
            to: account, role: approval.role, origin: followsSignOn ? .signOn : approval.token.origin,
            device: claim.device, isRenewable: isRenewable, expires: isRenewable ? nil : approval.token.expires)
        // The ticket is used up last, so that the device can try again if it cannot be registered now.
        try await registerDevice(of: link, token: issued.stamp)
        try await node.advance(link, by: .collect(ticket: ticket.id))
        services.audit.record(.deviceLinked, of: account, from: request.address, what: "link=\(link.id)")
        return .secret { $0.fields(of: issued, for: account.user) }
    }

    /// Returns the link and its user's account. Returns nil if the link is unknown or has expired, or if the account no
    /// longer accepts the tokens that created and approved the link.
    private func backedLink(_ id: InviteID) async throws -> (DeviceLink, AccountRecord)? {
        guard let link = try await node.liveDeviceLink(id), let account = try await node.ask(AccountRead(link.user)),
            link.isBacked(by: account, at: node.wall())
        else { return nil }
        for token in [link.makerToken, link.approval?.token].compactMap(\.self) {
            guard try await services.authenticator.apiKeys.backs(token.origin) else { return nil }
        }
        return (link, account)
    }

    /// Registers the new device. If the account has reached its limit of devices, another device is evicted, as when a
    /// new session opens, but never the device that has approved the link.
    private func registerDevice(of link: DeviceLink, token: TokenStamp) async throws {
        let registration = Command(RegisterLinkedDeviceCommand(of: link, token: token, at: node.wall()))
        var result = await node.propose(registration)
        for _ in 0..<Self.maxEvictions where result == .rejected(.limitExceeded) {
            let devices = try await node.ask(DevicesRead(of: link.user)) ?? []
            let others = devices.filter { $0.device != link.approval?.device }
            guard let eviction = try await node.eviction(among: others, of: link.user) else { break }
            try await node.apply(eviction)
            result = await node.propose(registration)
        }
        switch result {
        case .rejected(.tokenRevoked): throw Problem.unknownDeviceLink
        case .rejected(.limitExceeded): throw Self.tooManyDevices
        case .rejected(let rejection): throw Problem(rejection)
        default: break
        }
    }
}
