internal import NIOHTTP1
internal import RoostAPI
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode

/// What a signed address allows: one user to upload or download one file, for a while.
struct FileTicket {
    enum Purpose: String {
        case upload, download
        var seconds: Int { self == .upload ? 3_600 : 300 }
    }

    let purpose: Purpose
    let file: FileID
    let user: UserID

    private static func claim(_ purpose: Purpose, _ file: FileID, _ expires: Int) -> String {
        "\(purpose.rawValue) \(file) \(expires) "
    }

    /// At the node as the caller of `request` reaches it. Any other node accepts the same path and query.
    func url(for request: Request, at node: any NodeService) async throws -> String {
        let expires = Int(node.wall() / 1_000_000) + purpose.seconds
        let text = Self.claim(purpose, file, expires) + user.description
        guard let signature = SealedText.seal(Array(text.utf8), by: await node.signingKeys()) else {
            throw Problem.unavailable("the cluster has no signing key yet")
        }
        let (configuration, headers) = (node.configuration, request.head.headers)
        // These headers need no trust: they only shape the caller's own answer.
        let isSecure = configuration.security.clientCertificate != nil || headers["x-forwarded-proto"] == ["https"]
        let path = headers.first(name: "x-forwarded-prefix")?.split(separator: "/").map { "/\($0)" }.joined() ?? ""
        let reached = headers.first(name: "host").map { "\(isSecure ? "https" : "http")://\($0)\(path)" }
        let origin = configuration.node(node.nodeID)?.clientURL ?? reached ?? ""
        return "\(origin)/files/\(file)?exp=\(expires)&sig=\(signature)"
    }

    /// - Throws: 403 unless the request's address was signed for this purpose and file, and has not expired.
    static func verify(
        _ request: Request, _ purpose: Purpose, of file: FileID, at node: any NodeService
    ) async throws -> FileTicket {
        let expires = request.query("exp").flatMap { Int($0) } ?? 0
        let keys = await node.signingKeys()
        let text = String(decoding: SealedText.open(request.query("sig") ?? "", by: keys) ?? [], as: UTF8.self)
        let claim = claim(purpose, file, expires)
        guard text.hasPrefix(claim), let user = UserID(text.dropFirst(claim.count)) else {
            throw Problem.forbidden("the address is not signed for this \(purpose.rawValue)")
        }
        guard node.wall() / 1_000_000 < expires else {
            throw Problem.forbidden("the address has expired; ask /api/files for a new one")
        }
        return FileTicket(purpose: purpose, file: file, user: user)
    }
}
