internal import Foundation
internal import RoostCLI
internal import RoostHTTP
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
    /// The most pages of a list that the SDKs request.
    private static let maxPages: Int = 20

    /// Makes a `GET` request for a path below `/api`, and returns the body of the response.
    let get: (String) async throws -> Data

    /// Returns the list's current state: a token with which a later request asks only for what has changed. Returns nil
    /// if the node does not support that.
    func state() async throws -> String? { try await page(since: nil, cursor: nil).state }

    /// Reads what has changed since `state`, or the whole list if `state` is nil. Returns what was wrong, if anything.
    /// - Parameter changed: a conversation that one of the pages must contain.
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
        let page = try decoder.decode(Page.self, from: await get(target))
        guard page.incomplete != true else { throw Failure("a list is incomplete") }
        return page
    }
}
