internal import NIOCore
internal import RoostChat
internal import RoostModel

/// The fields about threads in a member's line of an export file.
struct MemberFollows: LineFields {
    struct Follow: Decodable {
        var seq: Int128
        var following: Bool?
        var readSeq: Int128?
    }

    var threads: [Follow]?
    var threadsReadSeq: Int128?
    /// How far the member has read in each single thread, whether they follow it or not.
    var threadsSeen: [Follow]?
}

/// Works out who follows the threads of an imported conversation, and how far they have read, in the cluster's seqs.
struct ImportedFollows {
    /// The threads that one user follows: their read mark in each, by the seq of the thread's root (its first message).
    private typealias Marks = [UInt64: UInt64]

    private let job: ConversationImport

    init(_ job: ConversationImport) { self.job = job }

    func all() throws -> [ArchivedFollow] {
        let usual = usualFollows()
        var rows: [ArchivedFollow] = []
        for entry in job.plan.members {
            let user = entry.member.user
            let given: MemberFollows? = try entry.extended.map { try MemberFollows($0) }
            var mark: UInt64 = given?.threadsReadSeq.map(seq(ofMark:)) ?? 0
            if let threads = given?.threads {
                rows += threads.compactMap { row(for: $0, of: user) }
            } else if !usual.isEmpty {
                rows += (usual[user] ?? [:]).sorted { $0.key < $1.key }.map {
                    ArchivedFollow(user: user, root: $0.key, isFollowing: true, read: $0.value)
                }
                if given?.threadsReadSeq == nil { mark = job.seq(upTo: entry.member.readSeq) }
            }
            if mark > 0 { rows.append(ArchivedFollow(ofAllThreads: user, read: mark)) }
        }
        guard !usual.isEmpty else { return rows }
        let last = job.seq(upTo: UInt64(job.plan.messages.count))
        return rows + job.readers.map { ArchivedFollow(ofAllThreads: $0, read: last) }
    }

    /// Returns the read marks from the members' `threads_seen` fields. The cluster accepts them only for members, so
    /// they must be applied after the members are added.
    func sightings() throws -> [ThreadMark] {
        try job.plan.members.flatMap { entry in
            let seen = try entry.extended.flatMap { try MemberFollows($0).threadsSeen } ?? []
            return seen.compactMap { row(for: $0, of: entry.member.user) }.map {
                ThreadMark(user: $0.user, conversation: job.plan.head.id, root: $0.root, seq: $0.read)
            }
        }
    }

    /// Translates a member's entry for one thread to the cluster's seqs. Returns nil if the thread's root was not
    /// imported, as when it was deleted with all its replies.
    private func row(for given: MemberFollows.Follow, of user: UserID) -> ArchivedFollow? {
        guard let root = job.plan.numbers(of: given.seq).first.flatMap({ job.seqs[$0] }) else { return nil }
        let read = seq(ofMark: given.readSeq ?? .max)
        return ArchivedFollow(user: user, root: root, isFollowing: given.following ?? true, read: read)
    }

    private func seq(ofMark mark: Int128) -> UInt64 { job.seq(upTo: job.plan.number(ofMark: mark)) }

    /// Returns who would follow each thread if its replies had been sent in this cluster. This applies to members whose
    /// line does not list their threads.
    private func usualFollows() -> [UserID: Marks] {
        var follows: [UserID: Marks] = [:]
        let both = job.plan.head.isDirect ? job.plan.members.map(\.member.user) : []
        for reply in job.plan.messages {
            guard let number = reply.rootNumber, let root = job.seqs[number], let seq = job.seqs[reply.number] else {
                continue
            }
            let first = job.plan.messages[Int(number) - 1]
            for (users, read) in [(both + [first.sender] + first.mentions, 0), (reply.mentions, seq - 1)] {
                for user in users where follows[user]?[root] == nil { follows[user, default: [:]][root] = read }
            }
            follows[reply.sender, default: [:]][root] = seq
        }
        return follows
    }
}
