internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let deviceLinks = ServerFeature(parts: [DeviceLinkApprovalRoutes.self, DeviceLinkClaimRoutes.self])
}

/// The routes at `/api/me/link-codes`, with which a signed-in device lets a new device sign in to the same account. The
/// signed-in device creates a code, polls until the new device has entered (claimed) it, and then approves or refuses
/// that device.
struct DeviceLinkApprovalRoutes: FeaturePart {
    private static let unclaimed = Problem.conflict("no device has entered this code yet: enter it there first")
    private static let tooMany = Problem.rateLimited("too many devices are being linked: try again in two minutes")

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/me/link-codes", .userOrGuest) { try await create($0) }
        table.get("/api/me/link-codes/:id", .userOrGuest) { try await describe(ownLink(in: $0).link) }
        table.put("/api/me/link-codes/:id", .userOrGuest) { try await approve($0) }
        table.delete("/api/me/link-codes/:id", .userOrGuest) { try await end($0) }
    }

    private func create(_ request: Request) async throws -> Response {
        let caller = try request.caller(calls: 10)
        let account = try await linkingAccount(of: caller)
        _ = try request.json(mayBeEmpty: true)
        let code = DeviceLinkCode.random()
        let now = node.wall()
        let link = DeviceLink(code.id, for: account, by: caller.token, on: caller.device, at: now)
        try await node.apply(
            DeviceLinkCommand(link.id, .create(link), at: now), explaining: [.limitExceeded: Self.tooMany])
        return .secret {
            $0.field("id", link.id.description)
            $0.field("code", code.text)
            $0.field("expires_at", microseconds: link.expiresAt)
        }
    }

    private func describe(_ link: DeviceLink) -> Response {
        .object { json in
            guard let claim = link.claim else { return json.field("state", "waiting") }
            json.field("state", link.approval == nil ? "claimed" : "approved")
            json.field("device_name", claim.deviceName)
            json.field("digits", claim.shownDigits)
        }
    }

    private func approve(_ request: Request) async throws -> Response {
        let caller = try request.caller()
        let (link, account) = try await ownLink(in: request)
        let body = try request.json(mayBeEmpty: true)
        let device = try caller.device ?? body.device()
        guard account.revocations.permits(caller.token, on: device) else {
            throw Problem.forbidden("device_id: this device has been removed: sign in again")
        }
        // The second factor is checked last, so that a request which cannot approve the link does not use up a one-time
        // code.
        guard let claim = link.claim else { throw Self.unclaimed }
        if link.approval == nil {
            try await services.requireCode(of: account, in: request, afterPassword: false)
            let approval = DeviceLink.Approval(
                token: caller.token, device: device, role: caller.role,
                isRenewable: caller.isRenewable)
            try await node.advance(link, by: .approve(approval))
            services.audit.record(.linkApproved, of: account, from: request.address, what: "link=\(link.id)")
        }
        return .object {
            $0.field("state", "approved")
            $0.field("device_name", claim.deviceName)
            $0.field("digits", claim.shownDigits)
        }
    }

    private func end(_ request: Request) async throws -> Response {
        let (link, account) = try await ownLink(in: request)
        try await node.advance(link, by: .end)
        if link.claim != nil {
            services.audit.record(.linkRefused, of: account, from: request.address, what: "link=\(link.id)")
        }
        return .object { $0.field("status", "deleted") }
    }

    /// Returns the link whose id is in the request's path. Another user's link gets the same 404 as a link that has
    /// ended.
    private func ownLink(in request: Request) async throws -> (link: DeviceLink, account: AccountRecord) {
        let account = try await linkingAccount(of: request.caller())
        guard let id = request.parameters["id"].flatMap({ InviteID(String($0)) }),
            let link = try await node.liveDeviceLink(id), link.user == account.user,
            link.isBacked(by: account, at: node.wall())
        else { throw Problem.unknownDeviceLink }
        return (link, account)
    }

    /// Returns the caller's account.
    /// - Throws: 403 unless the caller's token may link devices.
    private func linkingAccount(of caller: Caller) async throws -> AccountRecord {
        guard caller.credential == .own else {
            throw Problem.forbidden("only a token that this server has issued at a sign-in can link a device")
        }
        let account = try await services.gate.confirm(caller)
        // A renewable token may link a device only if it could be renewed now. The token of a single sign-on is never
        // renewed and needs no such check, because the new device works only while the user has a valid sign-on.
        if caller.isRenewable { try await node.requireRenewal(of: account, for: caller) }
        return account
    }
}
