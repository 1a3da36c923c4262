internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostModel

/// A user's second factor for signing in (TOTP), as it appears in their line of an export file.
struct FactorItem: LineFields, Encodable, Equatable {
    private static let secretBytes: Int = 20
    private static let maxRecoveryCodes: Int = 10
    private static let stepSeconds: Double = 30

    /// The TOTP secret, in Base64.
    var secret: String
    var recoveryHashes: [String]?
    var lastStep: UInt64?

    init(_ factor: SecondFactor) {
        secret = Data(factor.secret.readableBytesView).base64EncodedString()
        recoveryHashes = factor.recoveryCodes.map(\.description)
        lastStep = factor.lastStep
    }

    /// Checks the fields, and returns the factor. The errors quote no value, because that may be a secret.
    func factor() throws -> SecondFactor {
        let bytes = Data(base64Encoded: secret) ?? Data()
        try require(bytes.count == Self.secretBytes, "totp.secret must be \(Self.secretBytes) bytes in Base64")
        let hashes = try (recoveryHashes ?? []).map { try valid(InviteID($0), "totp.recovery_hashes must be UUIDs") }
        try require(hashes.count <= Self.maxRecoveryCodes, "totp.recovery_hashes is too long")
        // `lastStep` is the time step of the last code that was used. If it lay in the future, no code would work until
        // then. An hour is allowed for clocks that differ.
        let usedAt = Double(lastStep ?? 0) * Self.stepSeconds
        try require(usedAt < Date().timeIntervalSince1970 + 3_600, "totp.last_step is in the future")
        return SecondFactor(secret: ByteBuffer(bytes: bytes), recoveryCodes: hashes, lastStep: lastStep ?? 0)
    }
}
