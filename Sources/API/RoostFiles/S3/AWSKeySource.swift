internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostHTTPClient
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The AWS credentials with which requests are signed.
struct AWSKeys: Sendable, Equatable {
    var id: String
    var secret: String
    /// The session token, which only temporary keys have.
    var token: String?
    /// When the keys expire, in the format of RFC 3339.
    var expiration: String?

    /// When the keys expire, in microseconds since 1970.
    var expiresAt: Int64? {
        expiration.flatMap { try? Date($0.replacing(/\.[0-9]+/, with: ""), strategy: .iso8601) }?.microseconds
    }
}

/// Where the AWS credentials come from.
enum AWSKeySource: Sendable, Equatable {
    case fixed(AWSKeys)
    /// AWS's Security Token Service (STS) exchanges the token in a file for the keys of a role.
    case webIdentity(url: String, role: String, session: String, tokenFile: String)
    /// The keys are in a profile of AWS's shared credentials file.
    case file(String, profile: String)
    /// The keys come from the credentials agent of ECS or of EKS Pod Identity.
    case container(url: String, token: String?, tokenFile: String?)

    private static let maxFileBytes = 1 << 20
    /// The base URL at which ECS serves the path in `AWS_CONTAINER_CREDENTIALS_RELATIVE_URI`.
    private static let ecsAgent = "http://169.254.170.2"

    /// Uses the keys in the settings, or else the first source that the environment names, in the order of AWS's own
    /// tools.
    init(_ settings: S3Config, _ environment: AWSEnvironment, region: String) throws(S3Failure) {
        let id = environment["AWS_ACCESS_KEY_ID"]
        let secret = environment["AWS_SECRET_ACCESS_KEY"]
        let profile = environment["AWS_PROFILE"]
        let usualFile = environment["HOME"].map { $0 + "/.aws/credentials" }
            .flatMap { profile != nil || FileManager.default.fileExists(atPath: $0) ? $0 : nil }
        let agent = environment["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"].map { Self.ecsAgent + $0 }
        if !settings.accessKey.isEmpty {
            self = .fixed(AWSKeys(id: settings.accessKey, secret: settings.secretKey, token: settings.sessionToken))
        } else if let id, let secret {
            self = .fixed(AWSKeys(id: id, secret: secret, token: environment["AWS_SESSION_TOKEN"]))
        } else if id != nil || secret != nil {
            throw S3Failure(.setup, "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, not only one of them")
        } else if let tokenFile = environment["AWS_WEB_IDENTITY_TOKEN_FILE"] {
            guard let role = environment["AWS_ROLE_ARN"] else {
                throw S3Failure(.setup, "AWS_WEB_IDENTITY_TOKEN_FILE is set, so set AWS_ROLE_ARN too")
            }
            self = .webIdentity(
                url: environment.endpoint(of: "sts", in: region), role: role,
                session: environment["AWS_ROLE_SESSION_NAME"] ?? "roost", tokenFile: tokenFile)
        } else if let path = environment["AWS_SHARED_CREDENTIALS_FILE"] ?? usualFile {
            self = .file(path, profile: profile ?? "default")
        } else if let url = agent ?? environment["AWS_CONTAINER_CREDENTIALS_FULL_URI"] {
            self = .container(
                url: url, token: environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"],
                tokenFile: environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"])
        } else {
            throw S3Failure(
                .setup,
                "no keys for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE")
        }
    }

    /// Loads the current keys. Files are read anew each time, because other programs replace them.
    func load(through outbound: any OutboundHTTP) async throws(S3Failure) -> AWSKeys {
        switch self {
        case .fixed(let keys): return keys
        case .file(let path, let profile):
            if let keys = Self.keys(of: profile, in: try Self.read(path)) { return keys }
            throw S3Failure(.setup, "\(path) has no aws_access_key_id and aws_secret_access_key under [\(profile)]")
        case .webIdentity(let url, let role, let session, let tokenFile):
            let fields = [
                ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
                ("RoleSessionName", session), ("WebIdentityToken", try Self.read(tokenFile)),
            ]
            let form = fields.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
            let request = OutboundRequest(
                method: .POST, url: url, headers: ["content-type": "application/x-www-form-urlencoded"],
                body: ByteBuffer(string: form), allowPrivate: true)
            return try await Self.fetch(request, from: "STS", through: outbound) { body in
                let document = XMLText(body)
                return { document[$0 == "Token" ? "SessionToken" : $0] }
            }
        case .container(let url, var token, let tokenFile):
            if let tokenFile { token = try Self.read(tokenFile) }
            var request = OutboundRequest(method: .GET, url: url, allowPrivate: true)
            if let token { request.headers.add(name: "authorization", value: token) }
            return try await Self.fetch(request, from: "the container's agent", through: outbound) { body in
                let document = try? JSONBody(body)
                return { document?[$0] }
            }
        }
    }

    private static func fetch(
        _ request: OutboundRequest, from name: String, through outbound: any OutboundHTTP,
        fields: (ByteBuffer) -> (String) -> String?
    ) async throws(S3Failure) -> AWSKeys {
        let action = "asking \(name) for keys"
        let response: OutboundResponse
        do { response = try await outbound.send(request) } catch { throw S3Failure(action, error: error) }
        guard response.isSuccess else { throw S3Failure(action, answer: response) }
        let field = fields(response.body)
        guard let id = field("AccessKeyId"), let secret = field("SecretAccessKey") else {
            throw S3Failure(.refused, "\(action): the answer has none")
        }
        return AWSKeys(id: id, secret: secret, token: field("Token"), expiration: field("Expiration"))
    }

    // MARK: Files

    private static func read(_ path: String) throws(S3Failure) -> String {
        let file = URL(fileURLWithPath: path).resolvingSymlinksInPath()
        // Only regular files are read, because reading a pipe or a device might never end.
        let found = try? file.resourceValues(forKeys: [.isRegularFileKey, .fileSizeKey])
        guard let found, found.isRegularFile == true, found.fileSize ?? 0 <= maxFileBytes,
            let data = try? Data(contentsOf: file)
        else {
            throw S3Failure(.setup, "no keys for S3: \(path) must be a file of up to 1 MiB that this user can read")
        }
        do { return try TextEncoding.text(data).trimmingCharacters(in: .whitespacesAndNewlines) } catch {
            throw S3Failure(.setup, "no keys for S3: \(path) \(error.reason)")
        }
    }

    private static func keys(of profile: String, in text: String) -> AWSKeys? {
        var values: [String: String] = [:]
        var isWanted = false
        for line in text.split(whereSeparator: \.isNewline) {
            if let heading = line.prefixMatch(of: /\s*\[([^\]]*)\]/) {
                isWanted = heading.1.trimmingCharacters(in: .whitespaces) == profile
            } else if isWanted, let setting = line.prefixMatch(of: /\s*(\w+)\s*[=:]\s*["']?([^\s"']+)/) {
                values[setting.1.lowercased()] = String(setting.2)
            }
        }
        guard let id = values["aws_access_key_id"], let secret = values["aws_secret_access_key"] else { return nil }
        return AWSKeys(id: id, secret: secret, token: values["aws_session_token"])
    }
}
