import Foundation
import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// Repairs the tables after rows were damaged beyond correction and no other replica has a copy.
///
/// Such a row is already deleted, and none of its columns can be trusted. It is reconstructed from other tables if they
/// say enough. Otherwise it is replaced by the row that grants the fewest rights. `LostEvents` deals with the tables of
/// messages.
struct LostRows {
    /// The tables whose lost rows are not reported. At worst, such a loss makes something be delivered or done again.
    private static let harmless: Set<String> = Set(
        [
            "calls", "choice_times", "cursors", "footprint_stages", "frozen_totals", "list_changes", "mentions",
            "removals", "replaced_changes", "send_orders",
        ]
            + StateReader.deviceRows.map { $0.kind.table.name })
    /// For tables whose lost rows are not replaced, the words that tell the operator what was lost.
    private static let meanings: [String: String] = [
        "api_keys": "all API keys",
        "descriptions": "the description",
        "device_links": "a code for linking a device",
        "feeds": "the position of a webhook, which may have missed events",
        "group_erasures": "the note that a deleted group's messages were still being erased",
        "newcomers": "the groups that a new user had yet to join",
        "invites": "an invite link",
        "sign_up_invites": "an invite link",
        "listings": "the entry of an open conversation in the directory",
        "push_setup": "the key for Web Push, so browsers must subscribe again",
        "signing_keys": "a signing key, so users may have to log in again",
        "team_removals": "an unfinished removal from the team, which an admin must repeat",
        "votes": "a member's vote in a poll",
    ]

    private let db: Database
    private let partition: PartitionID
    private let partitions: Int
    private let time: Int64
    private(set) var losses: [String] = []
    /// The other partitions into which a reconstructed row was inserted.
    private(set) var changed: [PartitionID] = []

    init(_ db: Database, _ partition: PartitionID, of partitions: Int, at time: Int64) {
        self.db = db
        self.partition = partition
        self.partitions = partitions
        self.time = time
    }

    mutating func note(_ loss: String) { losses.append(loss) }

    mutating func replace(_ rows: [DamagedRow]) throws {
        // The tables are handled in the order of their numbers, so that a conversation's key is restored before its
        // row, and its row before its members.
        for row in rows.sorted(by: { $0.table.number < $1.table.number }) { try replace(row.stored, of: row.table) }
        for (row, _) in try LogInspection.keptEntriesMissing(partition, db) {
            try db.run(type(of: row).table.delete, partition, row.keyCells)
            note("a row of \(type(of: row).table.name)")
        }
        try recount()
    }

    private mutating func replace(_ row: StoredRow, of table: CheckedTable) throws {
        switch table.name {
        case "applied": try replaceApplied()
        case "accounts": try lockAccount(row)
        case "devices": try replaceDevice(row)
        case "conversation_keys": try replaceKey()
        case "conversations": try replaceConversations(claimedType: row.integer(1))
        case "members": try replaceMembers()
        case "memberships": try replaceMemberships()
        case "footprints": try replaceFootprints()
        case "restraints": try ban(row, in: table)
        case "conversation_rules": try closeConversation(row)
        case "names": try db.run("INSERT OR REPLACE INTO stale_names VALUES (?, zeroblob(16))", partition)
        case "receipts_hidden": if let user = row.uuid(1) { try db.insert(table, partition, UserID(user)) }
        case "teams":
            try db.insert(table, 0, Team.strictest.encoded)
            note("the team's settings, so registration is closed and a second factor is required")
        case "ring":
            let facts = try db.rows(CheckedTable.facts.lookup, 1).next().flatMap { $0.isWhole(.facts) ? $0 : nil }
            if let facts, !facts.isNull(5) { try db.insert(table, 0, facts.buffer(5)) }
        case "quotas", "totals", "messages", "message_ids", "expiring": break
        case let name where Self.harmless.contains(name): break
        case let name:
            let place = try table.isByConversation ? conversation(row.integer(0)) : nil
            let meaning: String? = Self.meanings[name] ?? StoredExtensions.loss(ofRowIn: name)
            note((meaning ?? "a row of \(name)") + (place.map { " of conversation \($0)" } ?? ""))
        }
    }

    // MARK: The partition

    /// Reconstructs the index of the last applied entry, as the highest index that the tables certainly reflect. The
    /// entries after that index are applied again.
    private mutating func replaceApplied() throws {
        var index = Int64(clamping: try db.base(of: partition).index)
        for table in CheckedTable.all where ["messages", "calls", "send_orders"].contains(table.name) {
            let sql = "SELECT max(idx) FROM \(table.name) WHERE \(table.isOfPartition)"
            index = max(index, try db.firstInteger(sql, partition) ?? 0)
        }
        try db.insert(.applied, partition, index, try lastSentAt())
        note("how much of its log was applied, so its last changes may have been made twice")
    }

    private func lastSentAt() throws -> Int64 {
        let sql = "SELECT max(sent_at) FROM messages WHERE \(CheckedTable.messages.isOfPartition)"
        return max(try db.firstInteger(sql, partition) ?? 0, try StateReader(db, partition).totals().lastSentAt)
    }

    private func recount() throws {
        let own = CheckedTable.conversations.isOfPartition
        try db.insert(
            .totals, partition, db.firstInteger("SELECT count(*) FROM accounts WHERE partition = ?", partition),
            db.firstInteger("SELECT count(*) FROM conversations WHERE \(own)", partition), lastSentAt())
        try db.run("DELETE FROM quotas WHERE partition = ?", partition)
        let rows = try db.rows(
            """
            SELECT creator, count(*), sum((SELECT count(*) FROM members m WHERE m.conversation = c.conversation))
            FROM conversations c WHERE \(own) GROUP BY creator
            """, partition)
        while let row = try rows.next() {
            try db.insert(.quotas, partition, UserID(row.uuid(0)), row.integer(1), row.integer(2))
        }
    }

    // MARK: Users

    /// Replaces a lost account with a disabled account that has no password and no valid tokens. The account must not
    /// vanish: user ids are derived from usernames, so whoever registered the name again would get all its
    /// conversations. If the damaged row's username does not yield its id, the account counts as deleted.
    private mutating func lockAccount(_ row: StoredRow) throws {
        let claimed: AccountRecord? = row.decoded(2)
        let name = claimed?.username ?? ""
        let named = name.firstIndex(of: ":").map { name.replacingCharacters(in: $0...$0, with: "\n") }
        let owner = UserID(foldedUsername: named ?? name.lowercased())
        let users = Set([row.uuid(1).map { UserID($0) }, claimed?.user].compactMap(\.self))
        for user in users.contains(owner) ? [owner] : users.sorted() {
            let home = PartitionID(of: user.uuid, count: partitions)
            let isThere = try db.firstInteger("SELECT 1 FROM accounts WHERE partition = ? AND user = ?", home, user)
            guard isThere == nil, home == partition || user == owner else { continue }
            let isDeleted = user != owner || claimed?.isDeleted == true
            var record = AccountRecord(
                user: user, username: user == owner ? name : "", passwordHash: "", role: .user, disabled: true,
                hidesLastSeen: true, reachability: claimed?.reachability ?? .everyone, createdAt: time,
                revocations: TokenRevocations(ofAllBefore: time), cleanup: isDeleted ? claimed?.cleanup : nil,
                isDeleted: isDeleted)
            record.security.isGuest = claimed?.isGuest == true
            record.security.isSelfRegistered = !isDeleted && claimed?.security.isSelfRegistered == true
            try db.insert(.accounts, home, user, record.encoded, record.cleanup == nil ? 0 : 1)
            try SearchKey.write(record, home, db)
            if home != partition { changed.append(home) }
            note(
                isDeleted
                    ? "the account \(user), which now counts as deleted"
                    : "the password and settings of the account \(user), which is now disabled")
        }
    }

    /// Replaces a lost device with a device that receives messages from the beginning, so that it misses nothing.
    private mutating func replaceDevice(_ row: StoredRow) throws {
        guard let user = row.uuid(1).map({ UserID($0) }), let device = row.text(2).flatMap({ DeviceID($0) }),
            try StateReader(db, partition).account(user)?.isDeleted == false,
            try db.row(DeviceRecord.table, of: partition, key: partition, user, device.text) == nil
        else { return note("a device") }
        let record = DeviceRecord(user: user, device: device, startAt: 0, createdAt: time)
        try db.insert(DeviceRecord.table, partition, record.keyCells, record.valueCells)
        note("the push subscription and the list of tokens of a device of the account \(user)")
    }

    /// Gives each account that has lost its footprint a footprint of all partitions. A footprint lists the partitions
    /// in which a user has conversations, and may list too many, but never too few.
    private func replaceFootprints() throws {
        let sql = CheckedTable.accounts.select(
            "partition = ?1 AND user NOT IN (SELECT user FROM footprints WHERE partition = ?1)")
        let users = try StateReader(db, partition).all(.accounts, db.rows(sql, partition)) { row in
            let account: AccountRecord = try row.decoded(2)
            return account.isDeleted && account.cleanup == nil ? nil : account.user
        }
        for case let user? in users {
            try db.insert(
                Footprint.table, partition, user, Footprint(of: user, PartitionSet(count: partitions)).valueCells)
        }
    }

    // MARK: Conversations

    private func conversation(_ key: Int64?) throws -> ConversationID? {
        try db.rows("SELECT id FROM conversation_keys WHERE key = ? AND partition = ?", key, partition).next()
            .map { ConversationID(try $0.uuid(0)) }
    }

    private func list<Value>(_ rows: RowCursor, _ value: (Row) throws -> Value) throws -> [Value] {
        var values: [Value] = []
        while let row = try rows.next() { values.append(try value(row)) }
        return values
    }

    /// Restores a lost row of `conversation_keys`, which maps a conversation's local key to its id. If exactly one key
    /// lacks an id and exactly one id lacks a key, they belong together. Otherwise those conversations' rows are
    /// deleted, because a new conversation could get the same key and inherit them.
    private mutating func replaceKey() throws {
        let keys = try Int64.fetchAll(
            db, sql: "SELECT conversation FROM conversations EXCEPT SELECT key FROM conversation_keys")
        let sql = "SELECT partition, id FROM memberships EXCEPT SELECT partition, id FROM conversation_keys"
        let ids = try list(db.rows(sql)) { (PartitionID(UInt16(clamping: try $0.integer(0))), try $0.uuid(1)) }
        if keys.count == 1, ids.count == 1 {
            if ids[0].0 != partition { changed.append(ids[0].0) }
            return try db.insert(.conversationKeys, keys[0], ids[0].0, ConversationID(ids[0].1))
        }
        for key in keys {
            for table in CheckedTable.ofConversations { try db.run("DELETE FROM \(table) WHERE conversation = ?", key) }
        }
        for (home, id) in ids where home == partition {
            try db.run("DELETE FROM memberships WHERE partition = ? AND id = ?", partition, ConversationID(id))
            try LogSweep(db, partition).note(1...max(1, StateReader(db, partition).applied().index))
            note("conversation \(ConversationID(id))")
        }
    }

    private mutating func replaceConversations(claimedType: Int64?) throws {
        let sql = """
            SELECT key, id FROM conversation_keys WHERE partition = ?
            AND key NOT IN (SELECT conversation FROM conversations)
            """
        for (key, id) in try list(db.rows(sql, partition), { (try $0.integer(0), ConversationID(try $0.uuid(1))) }) {
            let highest = "SELECT user FROM members WHERE conversation = ? ORDER BY role DESC, user"
            guard let creator = try db.rows(highest, key).next().map({ UserID(try $0.uuid(0)) }) else { continue }
            let writer = try db.firstInteger(
                "SELECT 1 FROM members WHERE conversation = ? AND NOT role AND has_written", key)
            let isGroup = writer != nil || claimedType == Int64(ConversationType.group.rawValue)
            let isOwn = id == ConversationID(direct: creator, creator)
            let type: ConversationType = isOwn ? .`self` : id.isDerived ? .direct : isGroup ? .group : .channel
            // Of the messages whose ids retention has forgotten, only the last keeps its row. So the lowest stored seq
            // tells up to where ids are forgotten.
            let first = try db.firstInteger("SELECT min(seq) FROM messages WHERE conversation = ?", key) ?? 0
            let idFloor = first > 1 ? first : 0
            let floor = max(
                idFloor, try db.firstInteger("SELECT max(seq) FROM removals WHERE conversation = ?", key) ?? 0)
            let createdAt = try db.firstInteger("SELECT min(sent_at) - 1 FROM messages WHERE conversation = ?", key)
            try db.insert(
                .conversations, key, Int64(type.rawValue), String?.none, String?.none, createdAt ?? time, creator, 0,
                floor, idFloor, floor, time, 0)
            note("the name, avatar and ttl of conversation \(id)")
        }
    }

    /// Replaces lost rows of `members`. It is unknown which messages such a member could read, so they may read nothing
    /// that was sent so far. In a group, they count as having left. In a direct conversation they stay, because nobody
    /// can be added to one.
    private mutating func replaceMembers() throws {
        let sql = """
            SELECT k.key, k.id, m.user FROM memberships m CROSS JOIN conversation_keys k USING (partition, id)
            WHERE m.partition = ? AND NOT EXISTS (SELECT 1 FROM members WHERE conversation = k.key AND user = m.user)
            """
        let lost = try list(db.rows(sql, partition)) {
            (try $0.integer(0), ConversationID(try $0.uuid(1)), UserID(try $0.uuid(2)))
        }
        for (key, id, user) in lost {
            let last = try SeqSearch(db, partition, key).lastSeq()
            let ranges = SeqRange.encode([SeqRange(after: last, through: id.isDerived ? nil : last)])
            try db.insert(.members, key, user, Int64(MemberRole.member.rawValue), ranges, 0, ByteBuffer?.none)
            if !id.isDerived { try appointOwner(of: key) }
            note(
                id.isDerived
                    ? "the history and settings of \(user) in conversation \(id), including a block"
                    : "the membership of \(user) in conversation \(id)")
        }
    }

    /// Appoints a new owner if no current member owns the conversation. An admin is chosen if there is one, and
    /// otherwise any member, unless the conversation is a channel.
    private func appointOwner(of key: Int64) throws {
        let isChannel = try db.row(.conversations, of: partition, key: key)?.tag(1) == ConversationType.channel
        let rows = try db.rows(CheckedTable.members.select("conversation = ? ORDER BY role DESC, user"), key)
        while let row = try rows.next() {
            try row.check(.members, of: partition)
            guard let last = try SeqRange.decode(row.buffer(3)).last, last.through == nil else { continue }
            let role: MemberRole = try row.tag(2)
            guard role == .admin || role == .member && !isChannel else { return }
            return try db.insert(
                .members, key, UserID(row.uuid(1)), Int64(MemberRole.owner.rawValue), row.buffer(3), row.integer(4),
                row.buffer(5))
        }
    }

    private func replaceMemberships() throws {
        let sql = """
            SELECT m.user, k.id FROM conversation_keys k CROSS JOIN members m ON m.conversation = k.key
            WHERE k.partition = ?1 EXCEPT SELECT user, id FROM memberships WHERE partition = ?1
            """
        for (user, id) in try list(db.rows(sql, partition), { (try $0.uuid(0), try $0.uuid(1)) }) {
            try db.insert(.memberships, partition, UserID(user), ConversationID(id))
        }
    }

    /// Replaces a lost row of `restraints`, which held a ban or a silence. It becomes a ban, unless its user is a
    /// current member and so cannot have been banned.
    private mutating func ban(_ row: StoredRow, in table: CheckedTable) throws {
        guard let key = row.integer(0), let id = try conversation(key) else { return note("a ban or a silence") }
        let claimed: Restraint? = row.decoded(2)
        for user in Set([row.uuid(1).map { UserID($0) }, claimed?.user].compactMap(\.self)).sorted() {
            let ranges = try db.row(.members, of: partition, key: key, user).map { try SeqRange.decode($0.buffer(3)) }
            guard ranges?.last.map({ $0.through != nil }) ?? true else { continue }
            try db.insert(table, key, user, Restraint(of: user, isBanned: true).encoded)
        }
        note("a ban or a silence in conversation \(id), which is now a ban unless it was for a member")
    }

    /// Removes a conversation that has lost its rules from the directory. Without rules, a conversation is private, and
    /// new members cannot read its earlier history.
    private mutating func closeConversation(_ row: StoredRow) throws {
        guard let id = try conversation(row.integer(0)) else { return note("the rules of a conversation") }
        try db.run("DELETE FROM listings WHERE partition = ? AND id = ?", partition, id)
        note("the rules of conversation \(id), which is now private")
    }
}

extension SeqSearch {
    fileprivate func lastSeq() throws -> UInt64 { try bounds()?.upperBound ?? 0 }
}
