internal import NIOCore
internal import NIOHTTP1
internal import RoostImport

extension ServerFeature {
    package static let emoji = ServerFeature(parts: [EmojiRoute.self])
}

/// Serves the web chat the table of emoji names that imports and incoming hooks use. The table is an API route rather
/// than one of the chat's files, so that building it does not block the event loop.
struct EmojiRoute: FeaturePart {
    private static let file: WebFile = Array(SlackEmoji.json.utf8).withUnsafeBytes {
        WebFile(path: "emoji.json", bytes: $0)
    }

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/emoji", .anybody) { Self.file.reply(to: $0.head, with: ["vary": "accept-encoding"]) }
    }
}
