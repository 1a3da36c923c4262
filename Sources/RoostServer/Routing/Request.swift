internal import Foundation
package import NIOCore
package import NIOHTTP1

/// A call as its route sees it.
package struct Request: Sendable {
    package let head: HTTPRequestHead
    /// Up to the question mark.
    package let path: Substring
    let items: QueryItems
    /// Empty until `MemoryMiddleware` has read it.
    package var body = ByteBuffer()

    package var method: HTTPMethod { head.method }
    var isRead: Bool { method == .GET || method == .HEAD }

    init(_ call: HTTPCall) {
        head = call.head
        path = call.path
        items = QueryItems(call.head.uri)
    }
}

/// The query of a request target; of a name given twice the first counts.
struct QueryItems: Sendable {
    private let items: [(name: Substring, value: Substring)]

    init(_ uri: String) {
        guard let mark = uri.firstIndex(of: "?") else {
            items = []
            return
        }
        items = uri[uri.index(after: mark)...].split(separator: "&").map { item in
            let parts = item.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (parts[0], parts.count > 1 ? parts[1] : "")
        }
    }

    /// A plus is a space, as forms and browsers write it.
    subscript(name: String) -> String? {
        guard let item = items.first(where: { $0.name == name }) else { return nil }
        let text = String(item.value).replacing("+", with: " ")
        return text.removingPercentEncoding ?? text
    }
}
