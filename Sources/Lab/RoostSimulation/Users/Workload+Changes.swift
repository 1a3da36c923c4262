import NIOCore
internal import RoostChat
import RoostModel
import RoostNode
import RoostProtocol

/// What people do with messages once they are sent: edit and delete their own, react, pin, read.
extension Workload {
    func watchChanges(by device: SimulationDevice) {
        device.onChanged = { [changes, cluster] device, change in
            changes.accepted(change, by: device.user, at: cluster.executor.now)
        }
        device.onChangeRefused = { [changes, cluster] device, change in
            let attempts = change.id.flatMap { device.attempted[$0] } ?? 0
            changes.refused(change, isKnown: attempts < 2, at: cluster.executor.now)
        }
        device.onReceipts = { [changes] in changes.told($0) }
        device.onCaughtUp = { [weak self] device in
            // Users are not told of changes after they left a group, or to messages that retention has removed.
            guard let self, regulars.contains(device.user) else { return }
            changes.caughtUp(device) { cluster.isRemoved($0.seq, from: $0.conversation) }
        }
    }

    // MARK: During the faults

    /// Only one device of a user has changes under way, because the order of two devices' changes is not promised.
    func mayChange(_ device: SimulationDevice) -> Bool {
        !devices.contains { $0.user == device.user && $0 !== device && $0.isChanging }
    }

    func changeSomething() {
        guard let device = pick(devices) else { return }
        if random(0...3) == 0, let old = pick(Array(device.acceptedChanges.suffix(5))) { device.repeatChange(old) }
        guard mayChange(device) else { return }
        count += 1
        // Only the device that has sent a message changes its text.
        if random(0...1) == 0, !device.isChanging, let sent = pick(Array(device.sent.suffix(50))),
            let answer = device.accepted[sent.id]
        {
            let text = ByteBuffer(string: "\"e\(count)\"")
            let kind = random(0...3) == 0 ? ClientChange.Kind.delete : .edit(type: "text", content: text)
            let place = ChangeWatch.Place(conversation: answer.conversation, seq: answer.seq)
            changes.begins(at: place, first: sent.send.content)
            device.change(answer.conversation, answer.seq, kind)
            return
        }
        guard let group = pick(groups) else { return }
        // Mostly where there are some already, so that sets take each other's place.
        let known = random(0...2) > 0 ? pick(changes.lastReacted(in: group)) : nil
        guard let seq = known ?? pick(Array((device.received[group] ?? []).suffix(20)))?.seq else { return }
        // People change their minds before the first answer has come.
        for _ in 0..<random(1...3) {
            let emoji = ["👍", "❤️", "🎉"].filter { _ in random(0...1) == 0 }
            changes.made(device.change(group, seq, random(0...4) == 0 ? .pin(random(0...1) == 0) : .react(emoji)))
        }
    }

    /// Sometimes less than before: that changes nothing.
    func readSomething() {
        guard let device = pick(devices), let session = device.session, let group = pick(groups),
            let message = pick(Array((device.received[group] ?? []).suffix(20)))
        else { return }
        changes.asks(device.user, toHaveRead: message.seq, in: group)
        session.markRead(group, message.seq)
    }

    /// A message that was changed lately, as a page of history or a device's backlog has it.
    func lookAtChange() {
        guard let (place, sender) = pick(Array(changes.changed.suffix(20))) else { return }
        let (conversation, seq) = (place.conversation, place.seq)
        guard let reader = groups.contains(conversation) ? pick(regulars) : sender else { return }
        let gone = changes.gone(from: conversation)
        let distance = UInt64(random(1...20))
        if random(0...1) == 0 {
            ask {
                await $0.read(HistoryRead(of: conversation, for: reader, before: seq + distance, after: nil, limit: 30))
            } then: { [changes] answer in
                if case .success(let messages) = answer { changes.judge(messages, of: conversation, without: gone) }
            }
        } else {
            let after = seq - min(seq, distance)
            ask {
                await $0.read(BacklogRead(of: conversation, for: reader, after: after, since: 0, limit: 50))
            } then: { [changes] answer in
                if case .success(let backlog) = answer {
                    changes.judge(backlog.messages, of: conversation, without: gone)
                }
            }
        }
    }

    /// Reads the group as it appears in the conversation list.
    func lookAtGroup() {
        guard let group = pick(groups), let reader = pick(regulars) else { return }
        let (marks, gone) = (changes.marks(in: group), changes.gone(from: group))
        ask {
            await $0.read(ConversationRead(group, for: reader))
        } then: { [changes] answer in
            if case .success(let found?) = answer { changes.judge(found, after: marks, without: gone) }
        }
    }

    // MARK: After the faults

    /// Marks, counts, texts and reactions are those that people were told, whichever node their devices are at.
    package func breachesOfChanges(milliseconds: UInt64 = 20_000) -> [Breach] {
        // Before any new read marks: checks that none moved backwards.
        _ = readings()
        let end = cluster.executor.now + milliseconds * 1_000_000
        var found: [Breach] = []
        repeat {
            // Marks have no answer: one may have got lost with its node.
            for device in devices {
                for group in groups {
                    let mark = changes.askedMark(of: device.user, in: group)
                    if mark > 0 { device.session?.markRead(group, mark) }
                }
            }
            cluster.run(milliseconds: 2_000)
            found = differences()
        } while !found.isEmpty && cluster.executor.now < end
        return found
    }

    /// What the node of each device says of the groups.
    private func readings() -> [(device: SimulationDevice, group: ConversationSnapshot)] {
        var found: [(device: SimulationDevice, group: ConversationSnapshot)] = []
        for device in devices {
            guard let home = device.home, let node = cluster.running[home]?.node else { continue }
            for group in groups {
                let (marks, gone, user) = (changes.marks(in: group), changes.gone(from: group), device.user)
                let answer = cluster.await { await node.read(ConversationRead(group, for: user)) }
                guard case .success(let snapshot?)? = answer else { continue }
                changes.judge(snapshot, after: marks, without: gone)
                found.append((device, snapshot))
            }
        }
        return found
    }

    private func differences() -> [Breach] {
        let before = cluster.logs()
        var found: [(conversation: ConversationID, breach: Breach)] = []
        for (device, group) in readings() {
            if let breach = breach(of: group, to: device, before[group.id] ?? []) { found.append((group.id, breach)) }
        }
        for (conversation, log) in before.sorted(by: { $0.key < $1.key }) {
            found += changes.breachesOfTexts(log, of: conversation).map { (conversation, $0) }
        }
        found += groups.flatMap { group in breachesOfReactions(before[group] ?? []).map { (group, $0) } }
        let after = cluster.logs()
        // Where the retention removed something meanwhile, the answers are of different moments.
        return found.filter { before[$0.conversation]?.map(\.message) == after[$0.conversation]?.map(\.message) }
            .map(\.breach)
    }

    /// A message moves its sender's mark to its `read_seq`, or past itself if nothing before it is left unread. That may
    /// depend on whether a `read` has come before it.
    private func possibleMarks(of user: UserID, in group: ConversationID, _ log: [Node.LedMessage]) -> ClosedRange<
        UInt64
    > {
        let sent: [SimulationDevice.Sent] = devices.filter { $0.user == user }.flatMap(\.sent)
        let told: [MessageID: UInt64] = Dictionary(sent.map { ($0.id, $0.send.readSeq ?? .max) }) { $1 }
        let asked: UInt64 = changes.askedMark(of: user, in: group)
        var (lowest, highest): (UInt64, UInt64) = (0, asked)
        for message in log.compactMap(\.message) where message.sender == user && message.details?.thread == nil {
            func moved(_ mark: UInt64) -> UInt64 {
                let read: UInt64 = max(mark, told[message.id] ?? .max)
                return read >= message.seq - 1 ? max(mark, message.seq) : read
            }
            (lowest, highest) = (moved(lowest), moved(highest))
        }
        return max(lowest, asked)...highest
    }

    /// Unread messages are other people's messages in the main line above the read mark. Reading moves the mark, and so
    /// does sending, except to a thread. Deleted ones do not count.
    private func breach(
        of group: ConversationSnapshot, to device: SimulationDevice, _ log: [Node.LedMessage]
    ) -> Breach? {
        guard let reading = group.reading else { return nil }
        let marks: ClosedRange<UInt64> = possibleMarks(of: device.user, in: group.id, log)
        // What was removed, or came while they were out, counts as read.
        let isWhole = log.first?.message != nil && log.allSatisfy { $0.readers.contains(device.user) }
        let unread = log.compactMap(\.message).filter {
            !$0.isDeleted && $0.isInMainLine && $0.sender != device.user && $0.seq > reading.readSeq
        }
        // `ThreadWatch` judges the replies among them, which may have been read in their threads.
        let counts: ClosedRange<Int> = unread.count { $0.details?.thread == nil }...unread.count
        if reading.readSeq >= marks.lowerBound, !isWhole || marks.contains(reading.readSeq),
            counts.contains(Int(reading.unread))
        {
            return nil
        }
        let told = "\(reading.unread) unread above \(reading.readSeq)"
        return Breach(
            .unread,
            "\(group.id), \(device.user) \(device.device): \(told), there are \(unread.count), and the mark is \(marks)"
        )
    }

    private func breachesOfReactions(_ log: [Node.LedMessage]) -> [Breach] {
        guard let reader = regulars.first, let node = cluster.nodeIDs.compactMap({ cluster.running[$0]?.node }).first
        else { return [] }
        return log.compactMap(\.message).filter(changes.hasReactions).suffix(50).compactMap { message in
            let read = ReactionsRead(to: message.seq, in: message.conversation, for: reader)
            guard case .success(let answer)? = cluster.await({ await node.read(read) }) else { return nil }
            return changes.breach(of: answer, to: message)
        }
    }
}
