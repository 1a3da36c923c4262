internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// Exports and imports threads. A reply's line names the *root*, the first message of its thread. A member's line says
/// which threads they follow, and how far they have read them.
struct ThreadLines: LineExtension {
    private struct Reply: LineFields {
        var thread: Int128?
        var alsoInMain: Bool?
    }

    let messageFields: [String] = ["thread", "also_in_main", "replies"]
    let memberFields: [String] = ["threads", "threads_read_seq", "threads_seen"]

    /// Returns the members' fields about threads. If any member has a stored follow, every member gets the field
    /// `threads`. For a line without that field, an import would work out the follows from who wrote or was mentioned
    /// in each thread.
    func fields(ofMembers users: [UserID], in conversation: ConversationID, from client: DataClient) async throws
        -> [UserID: JSONText]
    {
        var rows: [UserID: [ArchivedFollow]] = [:]
        var page: [ArchivedFollow] = []
        let only: UserID? = users.count == 1 ? users.first : nil
        repeat {
            page = try await client.ask(ArchivedFollowsRead(of: conversation, for: only, after: page.last))
            for row in page { rows[row.user, default: []].append(row) }
        } while page.count == ArchivedFollowsRead.limit
        guard !rows.isEmpty else { return [:] }
        let seen = try await sightings(in: conversation, of: only, from: client)
        return Dictionary(users.map { ($0, Self.fields(of: rows[$0] ?? [], seen[$0] ?? [])) }) { first, _ in first }
    }

    private func sightings(in conversation: ConversationID, of user: UserID?, from client: DataClient) async throws
        -> [UserID: [ThreadMark]]
    {
        var marks: [UserID: [ThreadMark]] = [:]
        var page: [ThreadMark] = []
        repeat {
            page = try await client.ask(ArchivedSightingsRead(of: conversation, for: user, after: page.last))
            for mark in page where mark.seq > 0 { marks[mark.user, default: []].append(mark) }
        } while page.count == ArchivedSightingsRead.limit
        return marks
    }

    private static func fields(of rows: [ArchivedFollow], _ seen: [ThreadMark]) -> JSONText {
        .object { json in
            json.objects("threads", rows.filter { $0.root != ThreadFollow.allThreads }) {
                $0.field("seq", $1.root)
                $0.field("following", $1.isFollowing)
                $0.field("read_seq", $1.read)
            }
            json.field("threads_read_seq", ifPresent: rows.first { $0.root == ThreadFollow.allThreads }?.read)
            guard !seen.isEmpty else { return }
            json.objects("threads_seen", seen) {
                $0.field("seq", $1.root)
                $0.field("read_seq", $1.seq)
            }
        }
    }

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        let given = try Reply(line)
        guard let root = given.thread else {
            return try given.require(given.alsoInMain != true, "also_in_main needs thread in the same message")
        }
        item.root = root
        item.details.thread = ThreadReply(root: 0, isAlsoInMain: given.alsoInMain == true)
    }

    func check(member line: ByteBuffer) throws { _ = try MemberFollows(line) }

    /// Adds a placeholder message for each root that is deleted, expired or not in the file, because a thread needs a
    /// seq for its root.
    func prepare(_ plan: inout ConversationPlan, report: inout ImportReport) {
        let replies = plan.messages.filter { $0.root != nil }
        guard !replies.isEmpty else { return }
        var present = Set(plan.messages.compactMap(\.seq))
        let roots: Set<Int128?> = Set(replies.map(\.root))
        plan.keepAsPlaceholders { place in place.seq.map { roots.contains($0) && present.insert($0).inserted } ?? false
        }
        for reply in replies {
            guard let root = reply.root, root < reply.seq ?? .min, present.insert(root).inserted else { continue }
            plan.addPlaceholder(at: root, for: reply)
            report.note(
                .replies, line: reply.line, "thread \(root) is not in the file, and begins at an expired message")
        }
    }

    /// Points a reply to its root's seq in the cluster. Unlike a new reply, an imported one does not make the root's
    /// author or mentioned users follow the thread. `commands(after:)` sets the followers instead.
    func complete(_ details: inout MessageDetails, root: UInt64?) {
        guard let given = details.thread else { return }
        details.thread = root.map { ThreadReply(root: $0, isAlsoInMain: given.isAlsoInMain) }
        details.thread?.rootFollowers = []
        if details.replyTo == root { details.replyTo = nil }
    }

    func commands(after job: ConversationImport) throws -> [Command] {
        try ImportedFollows(job).all().chunks(of: 500).map { Command(ImportFollowsCommand($0, in: job.plan.head.id)) }
    }
}
