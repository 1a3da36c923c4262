internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The response to a client's `overview` frame. Its parts are those of the HTTP routes, and the client uses those
/// routes for any part that is missing.
struct OverviewFrame: TextFrame {
    /// A larger list is left out, because HTTP compresses it, and writes it without holding up the event loop.
    static let maxListBytes: Int = Response.maxBytesOnLoop

    private let id: MessageID?
    private var overview: Overview
    private let node: any NodeService

    /// - Parameter viewer: the user as their token shows them. Only the account says whether they are a guest.
    init(from reads: Overview.Reads, for viewer: Viewer, at node: any NodeService) async {
        id = reads.id
        self.node = node
        overview = await node.overview(from: reads)
        guard let people = overview.people.take(), let account = overview.account else { return }
        let known = Viewer(viewer.user, isGuest: account.isGuest, hasBackEndToken: viewer.hasBackEndToken)
        overview.people = try? await node.visible(people, to: known)
    }

    var op: String { "overview" }

    func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        if let account = overview.account {
            json.object("me") { $0.me(account, at: node) }
            json.field("blocked", account.blocked)
        }
        json.field("people", ifPresent: overview.people)
        let list = overview.list
        guard list.failure ?? .unavailable == .unavailable, list.value.estimatedJSONBytes <= Self.maxListBytes else {
            return
        }
        json.object("list") {
            $0.page(
                of: list.value, limit: Overview.pageSize, isFirst: true, hasSince: overview.hasSince,
                notify: overview.account?.quiet.level)
            if list.failure != nil { $0.field("incomplete", true) }
        }
    }
}
