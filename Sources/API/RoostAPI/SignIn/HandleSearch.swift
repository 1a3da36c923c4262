internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// Finds single sign-on users by their handle, which tells people of the same name apart. A handle is the login name in
/// the profile's `about`, or the `issuer:subject` that an operator has linked to the account.
struct HandleSearch: Sendable {
    /// The approximate number of accounts that one search reads at most. Handles have no index, so a search scans the
    /// accounts.
    private static let maxAccounts: Int = 50_000
    private static let pageSize: UInt32 = 1_000

    private let words: [String]

    init(_ text: String) { words = Self.words(in: text) }

    func run(at node: any NodeService, limit: Int) async throws -> [AccountRecord] {
        guard !node.configuration.auth.issuers.isEmpty, !words.isEmpty, limit > 0 else { return [] }
        let share = Self.maxAccounts / node.configuration.partitions
        let parts: [[AccountRecord]] = try await concurrently(PartitionSet(count: node.configuration.partitions).all) {
            partition in
            var found: [AccountRecord] = []
            var page: [AccountRecord] = []
            var count = 0
            repeat {
                page = try await node.ask(AccountsRead(after: page.last?.user, limit: Self.pageSize), of: partition)
                found += page.filter(matches)
                count += page.count
            } while page.count == Self.pageSize && count < share && found.count < limit
            return found
        }
        return parts.joined().sorted { $0.username < $1.username }
    }

    private func matches(_ account: AccountRecord) -> Bool {
        let login = AccountRecord.isExternal(account.username) ? account.profile.about : nil
        guard !account.isDeleted, login != nil || account.signOn.linkedTo != nil else { return false }
        let own = [login, account.signOn.linkedTo, account.profile.name].compactMap(\.self).flatMap(Self.words)
        return words.allSatisfy { word in own.contains { $0.hasPrefix(word) } }
    }

    private static func words(in text: String) -> [String] {
        text.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }
}
