import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol
import RoostStorage

/// What waits for a proof of leadership.
enum PendingRead: Sendable {
    case call(ReadCall, from: NodeID)
    /// A proposal that the applied state would refuse.
    case refusal(Proposal, ProposalOrigin)
    case changes(ChangeDesk.Target, [ChangeDesk.Job])
    /// Only the proof is wanted, or the word that it has failed.
    case proof(@Sendable (_ isProven: Bool) -> Void)
    case open(OpenRequest, from: NodeID)
}

/// Identifies a read: the node that asked, and its id there.
struct ReadOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

extension Partition {
    typealias Finish = @Sendable (isolated Partition, ReadAnswer) -> Void

    static let replyBytes = HistoryRead.answerBytes
    /// Accounts in one answer: at most 2 MiB, since a name has at most 1,024 bytes.
    static let maxAccounts = 1_000
    /// Conversations in one answer, each with some members.
    static let maxConversations = 100
    /// Message outlines in one answer.
    static let maxOutlines = 100
    /// Members in one answer; with the cursors of all their devices it fits a frame.
    static let maxMembers = 1_000

    func read(_ call: ReadCall, from origin: NodeID) {
        if case .replica(let read) = call.request { return tellReplica(call.id, read, to: origin) }
        guard isLeader else { return refuse(call, from: origin) }
        if case .events(let read) = call.request, read.isPolling, let after = read.after,
            after >= state.lastEventIndex, after <= state.appliedIndex
        {
            return serve(call, from: origin)
        }
        ask(.call(call, from: origin))
    }

    private func refuse(_ call: ReadCall, from origin: NodeID) {
        let hint = isLeader ? nil : raft.leader?.node
        node.onCore { $0.links.send(reply: ReadReply(id: call.id, outcome: .notLeader(hint)), to: origin) }
    }

    func ask(_ read: PendingRead) {
        let request = nextRead
        nextRead += 1
        reads[request] = read
        receive(.readIndex(id: request))
    }

    func failRead(_ request: UInt64) {
        guard let read = reads.removeValue(forKey: request) else { return }
        switch read {
        case .call(let call, let origin):
            refuse(call, from: origin)
        case .refusal(_, let origin):
            refuse(origin)
        case .changes(let target, let jobs): giveUp(jobs, of: target)
        case .proof(let done): done(false)
        case .open(let request, let origin): refuse(request, from: origin)
        }
    }

    /// Serves the reads whose index is applied.
    func serveReads() {
        while !isAbandoned, let first = provenReads.first, first.index <= state.appliedIndex {
            provenReads.removeFirst()
            guard let read = reads.removeValue(forKey: first.id) else { continue }
            switch read {
            case .call(let call, let origin): serve(call, from: origin)
            case .refusal(let proposal, let origin): decideRefusal(proposal, origin)
            case .changes(let target, let jobs): decide(jobs, of: target)
            case .proof(let done): done(true)
            case .open(let request, let origin): answer(request, from: origin)
            }
        }
    }

    private func decideRefusal(_ proposal: Proposal, _ origin: ProposalOrigin) {
        // A duplicate may have entered the log, or been refused, in the meantime.
        guard !proposals.contains(origin) else { return }
        if let known = refusals[origin] { return reply(known, to: origin) }
        var body = proposal.command
        guard isLeader, let proposed = try? ProposedCommand(decoding: &body) else {
            refuse(origin)
            return
        }
        let refusal = state.rejection(
            of: proposed.command, call: proposed.call, known: filter, at: clusterTime)
        if abandonsDistrusted() { return refuse(origin) }
        if let answer = refusal {
            reply(answer, to: origin)
        } else {
            append(proposal.command, proposed.command, origin: origin)
        }
    }

    private func serve(_ call: ReadCall, from origin: NodeID) {
        let key = ReadOrigin(node: origin, id: call.id)
        // Ignore a duplicate of a read in progress.
        guard underway.insert(key).inserted else { return }
        let finish: Finish = { partition, answer in
            partition.underway.remove(key)
            if partition.abandonsDistrusted() { return partition.refuse(call, from: origin) }
            partition.node.onCore {
                $0.links.send(reply: ReadReply(id: call.id, outcome: .answered(answer)), to: origin)
            }
        }
        let needs = call.request.needs
        withCached(needs.rows, for: needs.user, failed: { finish($0, .failure(.unavailable)) }) {
            $0.serve(call, key, finish)
        }
    }

    private func serve(_ call: ReadCall, _ key: ReadOrigin, _ finish: @escaping Finish) {
        func answer<Read: PartitionRead>(_ read: Read, _ answer: Read.Answer) { finish(self, read.answer(answer)) }
        func answer<Read: PartitionRead>(_ read: Read, _ answer: Result<Read.Answer, Rejection>) {
            finish(self, answer.flatMap(read.answer))
        }
        switch call.request {
        case .account(let read): answer(read, state.account(read.user))
        case .accounts(let read): accounts(read, finish)
        case .welcomes(let read):
            answer(read, read.users.compactMap { state.account($0).map { Welcome($0, of: read.guest) } })
        case .people(let read): answer(read, read.users.compactMap { state.account($0).map(Person.init) })
        case .findPeople(let read): find(read, finish)
        case .devices(let read):
            answer(read, state.account(read.user) == nil ? nil : state.devices(of: read.user))
        case .knownDevices(let read): answer(read, read.users.flatMap { state.devices(of: $0) })
        case .pushSetup(let read): answer(read, state.pushSetup)
        case .pushRecipients(let read): answer(read, read.users.compactMap { state.pushRecipient($0) })
        case .badges(let read): badges(read, finish)
        case .lastSeen(let read): answer(read, read.users.compactMap { state.lastSeen(of: $0) })
        case .contacts(let read): contacts(read, finish)
        case .session(let read):
            // Leadership may have been lost since the proof, and only the leader may issue a generation.
            guard isLeader else {
                underway.remove(key)
                return refuse(call, from: key.node)
            }
            answer(read, grant(read))
        case .conversation(let read): conversation(read, finish)
        case .conversations(let read):
            let own = read.conversations.prefix(Self.maxConversations).filter { state.isMember(read.viewer, of: $0) }
            describe(own.compactMap { state.conversation($0, for: read.viewer) }, for: read.viewer) {
                finish($0, read.answer($1))
            }
        case .conversationList(let read):
            let limit = min(Int(read.limit), Self.maxConversations)
            answer(read, state.conversations(of: read.user, after: read.after, limit: limit))
        case .conversationCount(let read): answer(read, UInt64(state.currentConversationCount(of: read.user)))
        case .members(let read): answer(read, members(read))
        case .formerMember(let read): answer(read, state.settings(ofFormer: read.user, in: read.conversation))
        case .cursors(let read):
            let found = state.conversation(read.conversation, everyoneAfter: read.after, limit: Self.maxMembers)
            answer(read, found.map { ConversationCursors(conversation: $0.0, cursors: $0.1) })
        case .unacknowledged(let read): answer(read, read.devices.map { unacknowledged(by: read.user, $0) })
        case .backlogSizes(let read): answer(read, backlogSizes(read))
        case .outlines(let read): outlines(read, finish)
        case .events(let read): events(read, finish)
        case .feeds(let read): answer(read, feedStatuses)
        case .sendPreview(let read): answer(read, state.preview(read.send, known: filter))
        case .history(let read): history(read, finish)
        case .leftovers(let read): leftovers(read, finish)
        case .search(let read): search(read, finish)
        case .file(let read): file(read, finish)
        case .files(let read): answer(read, files(read))
        case .fileUses(let read): fileUses(read, finish)
        case .log(let read): log(read, finish)
        case .readableConversations(let read):
            let limit = ReadableConversationsRead.limit
            answer(read, state.changedConversations(of: read.user, after: 0, from: read.first, among: [], limit: limit))
        case .archivedConversation(let read): answer(read, state.archived(read))
        case .archivedMessages(let read): archivedMessages(read, finish)
        case .backlog(let read):
            backlog(
                read.conversation, read.user, after: read.after, since: read.since, limit: Int(read.limit)
            ) { partition, backlog in
                finish(partition, backlog.map(read.answer) ?? .failure(.unavailable))
            }
        case .sync(let request): sync(request, finish)
        case .message(let read): locate(read, finish)
        case .reactions(let read): reactions(read, finish)
        case .reports(let read): answer(read, state.reports)
        case .signingKeys(let read): answer(read, state.signingKeys)
        case .apiKeys(let read): answer(read, state.apiKeys)
        case .ring(let read): answer(read, state.ring)
        case .voters(let read): answer(read, raft.configuration.voters.map(\.node))
        // Answered without a proof.
        case .replica, .keysHeld, .nodeStatus, .activeDevices, .fileCopy, .fileBlock: finish(self, .failure(.invalid))
        }
    }
}
