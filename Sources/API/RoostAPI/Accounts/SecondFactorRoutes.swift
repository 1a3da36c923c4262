internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The routes at `/api/me/totp`, with which a user adds, replaces and removes their second factor (codes from an
/// authenticator app). `UseCodeCommand` explains how a code is judged.
struct SecondFactorRoutes: FeaturePart {
    private static let noFactor = Problem.conflict("the account has no second factor")
    private static let notBegun = Problem.conflict("no factor is waiting for its first code: POST /api/me/totp first")

    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/me/totp", .enrolling) { try await begin($0) }
        table.put("/api/me/totp", .enrolling) { try await confirm($0) }
        table.delete("/api/me/totp", .userOrGuest) { request in
            // This comes first, so that a refused request does not use up a one-time code.
            if try await node.team()?.requiresFactor == true,
                try await services.gate.confirm(request.caller()).isPersonWithPassword
            {
                throw Problem(
                    .forbidden, "factor_required", "this team requires a second factor: replace yours instead")
            }
            return try await remove(from: provenAccount(request), request)
        }
        table.delete("/admin/users/:id/totp", .admin) { request in
            let account = try await node.livingAccount(request.user("id"))
            // An operator removes a factor when its phone is lost. That phone may still be signed in, so all of the
            // account's tokens are revoked.
            if account.security.factor != nil { try await node.apply(RevokeTokensCommand(user: account.user, .all)) }
            services.gate.forget(account.user)
            return try await remove(from: account, request)
        }
    }

    /// Returns the caller's account after checking the password in the request, and also the code if the account has a
    /// second factor.
    private func provenAccount(_ request: Request) async throws -> AccountRecord {
        let body = try request.json()
        let account = try await services.account(confirmedBy: body.required("password"), as: "password", request)
        try await services.gate.confirm(request.caller())
        try await services.requireCode(of: account, in: request, afterPassword: true)
        return account
    }

    /// Starts enrolling a new factor. An existing factor stays in force until the new one is confirmed.
    private func begin(_ request: Request) async throws -> Response {
        let account = try await provenAccount(request)
        let secret = OneTimeCode.makeSecret()
        let issuer = try await node.team()?.name ?? node.configuration.cluster
        try await node.apply(ChangeSecurityCommand(account.user, .beginFactor(secret: secret)))
        return .secret { $0.field("uri", OneTimeCode.uri(of: secret, issuer: issuer, username: account.username)) }
    }

    private func confirm(_ request: Request) async throws -> Response {
        let body = try request.json()
        let caller = try request.caller(calls: 10)
        let code = try OneTimeCode(body.required("code"))
        let account = try await services.gate.confirm(caller)
        guard let secret = account.security.pendingSecret else { throw Self.notBegun }
        guard let step = code.step(with: secret, at: node.wall()) else { throw Problem.wrongCode }
        let codes = OneTimeCode.makeRecoveryCodes()
        let factor = SecondFactor(secret: secret, recoveryCodes: codes.map { OneTimeCode($0).hash }, lastStep: step)
        try await node.apply(
            ChangeSecurityCommand(
                caller.user, .confirmFactor(factor, sparing: caller.mustEnrol ? nil : caller.token.id)),
            explaining: [.conflict: Self.notBegun])
        services.gate.forget(caller.user)
        services.audit.record(.factorEnabled, of: account, from: request.address)
        // The recovery codes are shown only in this response, so a failure to issue a token must not fail the request.
        // Without the token, the user can sign in again.
        var issued: TokenAuthority.Issued?
        if caller.mustEnrol, let changed = try? await node.livingAccount(caller.user),
            changed.passwordHash == account.passwordHash, !changed.disabled
        {
            issued = try? await services.tokens.issue(
                to: changed, role: changed.role, origin: caller.token.origin, device: caller.device)
        }
        return .secret {
            $0.field("recovery_codes", codes)
            if let issued { $0.fields(of: issued, for: caller.user) }
        }
    }

    private func remove(from account: AccountRecord, _ request: Request) async throws -> Response {
        guard account.security.factor != nil else { throw Self.noFactor }
        try await node.apply(ChangeSecurityCommand(account.user, .removeFactor))
        services.audit.record(.factorDisabled, of: account, from: request.address)
        return .object { $0.field("status", "deleted") }
    }
}

extension Services {
    private static let enrollingSeconds: Int = 900

    /// Checks the request's `code` and marks it as used, if the account has a second factor.
    /// - Parameter afterPassword: whether the request has the right password. Only then does a wrong code count towards
    ///   the delay of the account's logins.
    func requireCode(of account: AccountRecord, in request: Request, afterPassword: Bool) async throws {
        guard let factor = account.security.factor else { return }
        guard let typed: String = try request.json(mayBeEmpty: true).optional("code"), !typed.isEmpty else {
            throw Problem(
                .forbidden, "code_required", "code is missing: give that of your authenticator, or a recovery code")
        }
        let code = OneTimeCode(typed)
        let step = code.step(with: factor.secret, at: node.wall())
        let use = UseCodeCommand(of: account.user, step: step ?? 0, hash: code.hash)
        let command = afterPassword ? Command(use) : Command(UseCodeAloneCommand(use))
        switch await node.propose(command) {
        case .done: if step == nil { audit.record(.recoveryCodeUsed, of: account, from: request.address) }
        case .tooSoon(let milliseconds):
            throw Problem.rateLimited("too many wrong codes: wait, and try again", UInt64(milliseconds) * 1_000_000)
        case .rejected(.unknownKey):
            audit.record(.codeFailed, of: account, from: request.address)
            throw Problem.wrongCode
        default: throw await node.problem(.unavailable, needing: command.oldestVersion)
        }
    }

    /// Issues a token after a correct password. If the team requires a second factor that the account lacks, the token
    /// is short-lived and only allows enrolling one.
    func tokenAfterPassword(of account: AccountRecord, role: AccountRole, origin: TokenOrigin, device: DeviceID?)
        async throws -> TokenAuthority.Issued
    {
        guard try await node.lacksFactor(account) else {
            return try await tokens.issue(to: account, role: role, origin: origin, device: device)
        }
        return try await tokens.issue(
            to: account, role: .user, origin: origin, device: device,
            lifetimeSeconds: Self.enrollingSeconds, mustEnrol: true)
    }
}

extension Problem {
    fileprivate static let wrongCode = Problem(
        .forbidden, "wrong_code",
        "code is wrong or was used already: try the authenticator's next one, or another recovery code")
}
