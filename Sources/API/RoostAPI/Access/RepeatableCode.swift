internal import Crypto
internal import Foundation
internal import NIOCore
package import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
package import RoostNode
package import RoostProtocol

/// Makes the secret code for a request that creates a credential. The cluster stores only a code's hash, so it cannot
/// return the code again after a lost response. If the request has a `request_id`, the code is therefore derived from
/// that id and a signing key, and a repeated request arrives at the same code. Otherwise the code is random.
package struct RepeatableCode: Sendable {
    private let conversation: ConversationID
    /// Everything that the code depends on, apart from a key.
    private let request: [UInt8]
    /// The cluster's signing keys, beginning with the one that signs. It is empty if the request has no id.
    private let keys: [SigningKey]

    /// - Parameters:
    ///   - conversation: the id with which the code begins.
    ///   - wanted: who asks for what. A request that differs in any of these creates another credential.
    /// - Throws: 400 if `request_id` is not a UUID, or 503.
    package init(for body: JSONBody, to conversation: ConversationID, wanted: [String], at node: any NodeService)
        async throws
    {
        self.conversation = conversation
        guard let text: String = try body.optional("request_id") else {
            request = []
            keys = []
            return
        }
        guard let id = UUID128(text) else { throw Problem.invalid("request_id must be a UUID") }
        let all = await node.signingKeys()
        guard let signing = SigningKey.signing(among: all) ?? all.first else {
            throw Problem.unavailable("the cluster has no signing key yet")
        }
        request = id.bytes + conversation.uuid.bytes + Array(wanted.map { "\($0.utf8.count):\($0)" }.joined().utf8)
        keys = [signing] + all.filter { $0.id != signing.id }
    }

    package var isRepeatable: Bool { !keys.isEmpty }

    /// Returns the code for a new credential.
    /// - Parameter salt: a number that is stored with the credential.
    package func make(salt: Int64 = 0) -> InviteCode {
        keys.first.map { code(by: $0, salt: salt) } ?? InviteCode(to: conversation)
    }

    /// Returns the code of an existing credential, if an earlier attempt of this request has created it.
    package func recover(_ id: InviteID, salt: Int64 = 0) -> InviteCode? {
        keys.map { code(by: $0, salt: salt) }.first { $0.id == id }
    }

    private func code(by key: SigningKey, salt: Int64) -> InviteCode {
        let secret = HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: Data(key.secret.readableBytesView)),
            info: Data("roost repeatable code \(salt) ".utf8) + request, outputByteCount: InviteCode.secretBytes)
        return InviteCode(bytes: conversation.uuid.bytes + secret.withUnsafeBytes { [UInt8]($0) })
    }
}
