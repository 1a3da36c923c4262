internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostServer

/// A second factor in its user's line.
struct FactorItem: LineFields, Encodable, Equatable {
    private static let secretBytes: Int = 20
    private static let maxRecoveryCodes: Int = 10
    private static let stepSeconds: Double = 30

    /// It is written in Base64.
    var secret: String
    var recoveryHashes: [String]?
    var lastStep: UInt64?

    init(_ factor: SecondFactor) {
        secret = Data(factor.secret.readableBytesView).base64EncodedString()
        recoveryHashes = factor.recoveryCodes.map(\.description)
        lastStep = factor.lastStep
    }

    /// Its errors quote no value, because that may be a secret.
    func factor() throws -> SecondFactor {
        let bytes = Data(base64Encoded: secret) ?? Data()
        try require(bytes.count == Self.secretBytes, "totp.secret must be \(Self.secretBytes) bytes in Base64")
        let hashes = try (recoveryHashes ?? []).map { try valid(InviteID($0), "totp.recovery_hashes must be UUIDs") }
        try require(hashes.count <= Self.maxRecoveryCodes, "totp.recovery_hashes is too long")
        // No code would work until that step. The hour allows for clocks that differ.
        let usedAt = Double(lastStep ?? 0) * Self.stepSeconds
        try require(usedAt < Date().timeIntervalSince1970 + 3_600, "totp.last_step is in the future")
        return SecondFactor(secret: ByteBuffer(bytes: bytes), recoveryCodes: hashes, lastStep: lastStep ?? 0)
    }
}
