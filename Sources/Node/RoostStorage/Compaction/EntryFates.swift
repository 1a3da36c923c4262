import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Decides what remains of an applied log entry once the log is compacted past it: nothing, the whole entry, or a
/// *remnant* that is reduced to ids and times. The decision depends on whether the tables still need the entry.
///
/// Compaction and snapshots both use this type, so a replica keeps the same rows whether it was filled from the log or
/// from a snapshot. It is fastest when asked about entries in the order of the log.
struct EntryFates {
    /// The row of `messages` that points to an entry.
    struct Event {
        var conversation: ConversationID
        var key: Int64
        var seq: UInt64
    }

    enum Fate {
        case dead
        case whole(RaftEntry, Event?)
        case remnant(RaftEntry, Event?)
    }

    /// A conversation's first row in `messages` whose log index is above `after`. If there is no such row, `index` is
    /// `UInt64.max`.
    private struct Place {
        var key: Int64
        var after: UInt64
        var seq: UInt64
        var index: UInt64
    }

    /// The most conversations whose `Place` is cached.
    private static let maxPlaces = 65_536

    private let db: Database
    private let partition: PartitionID
    private var places: [ConversationID: Place] = [:]

    init(_ db: Database, _ partition: PartitionID) {
        self.db = db
        self.partition = partition
    }

    /// Returns what remains of the entry in a row of the log. Throws `.damagedEntry` if the row is damaged and may be
    /// needed.
    mutating func fate(of row: Row, at position: LogPosition) throws -> Fate {
        let entry: RaftEntry
        do throws(StoreError) {
            entry = try LogRow.read(row, position: position)
        } catch {
            // A damaged row that looks unneeded is dropped, because no other replica may still have it for a repair. If
            // it is needed after all, a table points to it, so the scrub (the periodic check of the database) finds it
            // missing. No table points to an event without a seq, such as a new account, so such a row is never dropped
            // here.
            guard let entry = LogRow.unchecked(row, position: position),
                entry.stamped?.command.eventWithoutSeq == nil, case .dead = try fate(of: entry)
            else { throw error }
            return .dead
        }
        return try fate(of: entry)
    }

    private mutating func fate(of entry: RaftEntry) throws -> Fate {
        guard entry.kind == .command else { return .dead }
        guard let stamped = entry.stamped else { return .whole(entry, nil) }
        let event = try stamped.command.extendedConversation.flatMap { try self.event(at: entry.index, in: $0) }
        let applied = AppliedEntry(index: entry.index, stamp: stamped.stamp, hasSeq: event != nil)
        switch try stamped.command.remains(of: applied, in: StateReader(db, partition)) {
        case .nothing: return .dead
        case .everything: return .whole(entry, event)
        case .remnant(let command):
            var remnant = entry
            remnant.payload = StampedCommand(stamp: stamped.stamp, command: command).encoded
            return remnant == entry ? .whole(entry, event) : .remnant(remnant, event)
        }
    }

    private mutating func event(at index: UInt64, in id: ConversationID) throws -> Event? {
        guard let place = try nearPlace(of: index, in: id) ?? searchedPlace(of: index, in: id) else { return nil }
        if places.count >= Self.maxPlaces { places = [:] }
        places[id] = place
        return place.index == index ? Event(conversation: id, key: place.key, seq: place.seq) : nil
    }

    /// Returns the conversation's cached place or the place right after it, if either is the right one for `index`.
    /// This saves a search.
    private func nearPlace(of index: UInt64, in id: ConversationID) throws -> Place? {
        guard let last = places[id], last.after < index else { return nil }
        if index <= last.index { return last }
        guard let next = try db.row(.messages, of: partition, key: last.key, last.seq + 1)?.bits(2), index <= next
        else { return nil }
        return Place(key: last.key, after: last.index, seq: last.seq + 1, index: next)
    }

    private func searchedPlace(of index: UInt64, in id: ConversationID) throws -> Place? {
        guard let key = try ConversationKeys.select(ConversationKey(partition: partition, id: id), db) else {
            return nil
        }
        let search = SeqSearch(db, partition, key)
        let seq = try search.last { $0.index < index } + 1
        let isThere = try search.bounds()?.contains(seq) ?? false
        return Place(key: key, after: index - 1, seq: seq, index: isThere ? try search.row(seq).index : .max)
    }
}
