package import RoostModel

/// The files of one partition, and how much of their daily allowance their owners have used.
package struct FileTable: TableContents {
    /// Sorted by id. Ids begin with the time, so new ones go to the end.
    package private(set) var rows: [FileRecord]
    /// A token bucket per user: the time at which it is full again.
    private var chargedUntil: [UserID: Int64]

    package init(_ rows: [FileRecord]) {
        self.rows = rows.sorted { $0.id < $1.id }
        chargedUntil = Dictionary(rows.map { ($0.owner, $0.chargedUntil) }, uniquingKeysWith: max)
    }

    package subscript(id: FileID) -> FileRecord? { position(of: id).map { rows[$0] } }

    package func page(after id: FileID?, limit: Int) -> [FileRecord] {
        let first = id.map { id in rows.lowerBound { $0.id <= id } } ?? 0
        return Array(rows[first...].prefix(limit))
    }

    private func position(of id: FileID) -> Int? {
        let position = rows.lowerBound { $0.id < id }
        return position < rows.count && rows[position].id == id ? position : nil
    }

    /// When a command is decided.
    struct Time {
        /// Microseconds since 1970.
        let now: Int64
        /// Whether earlier commands may have been decided at a later time, because a clock was ahead.
        let hasGoneBack: Bool

        init(_ now: Int64, in state: PartitionState) {
            self.now = now
            hasGoneBack = now < state.lastStamp
        }
    }

    /// When the owner's bucket is full again, or now if it is. What a wrong clock has charged to the future does not count.
    private func refillTime(of owner: UserID, at time: Time) -> Int64 {
        guard time.hasGoneBack else { return max(chargedUntil[owner] ?? 0, time.now) }
        let counted = rows.lazy.filter { $0.owner == owner && $0.chargedUntil <= time.now &+ FileRecord.day }
        return counted.reduce(time.now) { max($0, $1.chargedUntil) }
    }

    /// Why the command would be refused at that time; nil if it would not.
    func refusal(of command: FileCommand, at time: Time) -> Rejection? {
        switch (command.step, self[command.file]) {
        case (.announce(_, let owner, let cost), nil):
            guard (0...FileRecord.day).contains(cost) else { return .invalid }
            return refillTime(of: owner, at: time) &+ cost > time.now &+ FileRecord.day ? .rateLimited : nil
        case (.announce, _), (.release, _), (.forget, _): return nil
        case (_, nil): return .unknownFile
        case (_, let record?) where record.stage == .removed: return .unknownFile
        case (.receive(let digest), let record?):
            return record.stage == .announced || record.digest == digest ? nil : .conflict
        case (.store, let record?): return record.stage == .announced ? .invalid : nil
        case (.use(let use), let record?):
            guard record.stage == .stored else { return .unknownFile }
            if record.uses.contains(where: use.isOfSameMessage) { return nil }
            // Half of the places are kept for the owner.
            let forwards = record.uses.count { $0.sender != record.owner }
            let hasShare = use.sender == record.owner || forwards < FileRecord.maxUses / 2
            return hasShare && record.uses.count < FileRecord.maxUses ? nil : .limitExceeded
        }
    }

    mutating func apply(
        _ command: FileCommand, index: UInt64, at time: Time, into output: inout ApplyOutput
    ) -> CommandResult {
        let refusal = refusal(of: command, at: time)
        let position = position(of: command.file)
        if case .announce(let attachment, let owner, let cost) = command.step {
            if refusal == nil, position == nil {
                let record = FileRecord(
                    id: command.file, owner: owner, size: attachment.size, index: index, createdAt: time.now,
                    chargedUntil: refillTime(of: owner, at: time) &+ cost)
                chargedUntil[owner] = max(chargedUntil[owner] ?? .min, record.chargedUntil)
                rows.insert(record, at: rows.lowerBound { $0.id < record.id })
                output.changes.append(.write(record))
            } else {
                // No record points to this entry, so no removal would ever strip it.
                output.changes.append(.entryStripped(index: index, hash: 0))
            }
        } else if refusal == nil, let position {
            take(command.step, position, at: time.now, into: &output)
        }
        return refusal.map(CommandResult.rejected) ?? .done
    }

    private mutating func take(
        _ step: FileCommand.Step, _ position: Int, at now: Int64, into output: inout ApplyOutput
    ) {
        var record = rows[position]
        switch step {
        case .receive(let digest) where record.stage == .announced:
            (record.stage, record.digest) = (.received, digest)
        case .store: record.stage = .stored
        case .use(var use):
            use.claimedAt = now
            record.uses.removeAll(where: use.isOfSameMessage)
            record.uses.append(use)
        case .release(let uses) where record.stage != .removed:
            // A use that was claimed again in the meantime has another time, and stays.
            record.uses.removeAll(where: uses.contains)
            if record.uses.isEmpty {
                record.stage = .removed
                output.changes.append(.entryStripped(index: record.index, hash: 0))
            }
        // The bucket is restored from the records, so one that still counts must stay.
        case .forget where record.stage == .removed && record.chargedUntil <= now:
            rows.remove(at: position)
            if chargedUntil[record.owner, default: 0] <= now { chargedUntil[record.owner] = nil }
            return output.changes.append(.delete(record))
        case .announce, .receive, .release, .forget: return
        }
        rows[position] = record
        output.changes.append(.write(record))
    }
}

extension PartitionState {
    package var files: FileTable { resident[FileRecord.self] }
    package var storedFiles: [FileID] { files.rows.filter { $0.stage == .stored }.map(\.id) }
}

extension FileUse {
    fileprivate func isOfSameMessage(as other: FileUse) -> Bool {
        conversation == other.conversation && sender == other.sender && message == other.message
    }
}
