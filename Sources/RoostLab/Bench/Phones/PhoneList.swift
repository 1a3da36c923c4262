internal import Foundation
internal import RoostCLI
internal import RoostModel

/// Reads a user's list of conversations as the SDKs do after connecting.
struct PhoneList {
    private struct Page: Decodable {
        struct Conversation: Decodable {
            let id: String
        }

        let conversations: [Conversation]
        let nextCursor: String?
        let state: String?
        let reset: Bool?
        let incomplete: Bool?
    }

    static let pageSize: Int = 50
    /// The SDKs ask for no more pages than this.
    private static let maxPages: Int = 20

    /// Returns the body of the answer to a `GET` of a target below `/api`.
    let get: (String) async throws -> Data

    /// The state of the list as it is now. It is nil at nodes before version 1.2.
    func state() async throws -> String? { try await page(since: nil, cursor: nil).state }

    /// Reads what has changed since `state`, or without a state the whole list. Returns what was wrong, if anything.
    /// - Parameter changed: a conversation that the answer must have.
    func refresh(since state: String?, expecting changed: ConversationID) async throws -> String? {
        var cursor: String?
        var isFound = false
        for _ in 0..<Self.maxPages {
            let page: Page = try await page(since: state, cursor: cursor)
            if page.reset == true { return "was reset" }
            if state != nil, cursor == nil, page.state == nil { return "has no new state" }
            isFound = isFound || page.conversations.contains { ConversationID($0.id) == changed }
            cursor = page.nextCursor
            if cursor == nil { break }
        }
        return isFound ? nil : "lacks the changed conversation \(changed)"
    }

    private func page(since state: String?, cursor: String?) async throws -> Page {
        var target = "/conversations?limit=\(Self.pageSize)"
        if let state { target += "&since=\(PercentEncoding.encode(state))" }
        if let cursor { target += "&cursor=\(PercentEncoding.encode(cursor))" }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let page: Page = try decoder.decode(Page.self, from: await get(target))
        guard page.incomplete != true else { throw Failure("a list is incomplete") }
        return page
    }
}
