import GRDB
internal import RoostChat

/// The tables of `roost.db`, shared by all partitions.
///
/// `log` with `log_index` and `bases`, `hard_state` and `facts` belong to this node, and `commits` tells how much was
/// written. The other tables are the state as of the entry in `applied`, and the same on every replica.
/// Rows carry a CRC-32C (see `LogRow` and `CheckedTable`).
///
/// Unsigned integers are stored by bit pattern, UUIDs as 16 bytes in network order. Each conversation has a small
/// integer key, local to this database, to keep big tables narrow. Its last seq and time come from its newest message,
/// so a send does not update the conversation's row.
enum Schema {
    /// Returns the format that the database had before, or nil if it is new or needed no migration.
    @discardableResult
    static func prepare(_ writer: some DatabaseWriter) throws -> String? {
        let applied = try writer.read { try migrator.appliedIdentifiers($0) }
        if let unknown = applied.subtracting(migrator.migrations).max() {
            // Migrations before 1.0 were named like "4-tokens".
            let remedy =
                unknown.contains("-")
                ? "it is from before 1.0, so move it with convert-0.x: see \"From 0.x\""
                : "install the version that wrote it, or see \"Going back\""
            // Not `.corrupt`, which would set a healthy database aside.
            throw StoreError.failed(
                "the database has format \(unknown), which this version of Roost cannot read. Its data is untouched: "
                    + "\(remedy) in docs/operating/upgrading.md")
        }
        try migrator.migrate(writer)
        return applied.count < migrator.migrations.count ? migrator.migrations.last(where: applied.contains) : nil
    }

    /// A migration is named after the release that brings it, and never changes afterwards.
    private static var migrator: DatabaseMigrator {
        var migrator = DatabaseMigrator()
        migrator.registerMigration("1.0") { db in
            for part in [log, state, messages] { try db.execute(sql: part) }
        }
        migrator.registerMigration("1.1") { db in
            try db.execute(sql: additions)
            try StateRowWriter.eraseFormerNames(db)
            try MessageReader.indexAttachments(db)
        }
        migrator.registerMigration("1.2") { db in
            for part in [histories, groups, extensions] { try db.execute(sql: part) }
            // `names` lacks the keys of the list of people.
            try db.execute(
                sql: "REPLACE INTO stale_names SELECT partition, zeroblob(16) FROM totals WHERE accounts > 0")
        }
        migrator.registerMigration("1.3") { db in
            for part in [replacedChanges, threadSightings, identityLinks, incomingHooks] { try db.execute(sql: part) }
        }
        migrator.registerMigration("1.4") { db in
            for part in [messagesAboveMarks, choiceTimes, frozenTotals, teams, scheduledMessages] {
                try db.execute(sql: part)
            }
            // `names` lacks the parts of names after a non-joiner.
            try db.execute(
                sql: "REPLACE INTO stale_names SELECT partition, zeroblob(16) FROM totals WHERE accounts > 0")
        }
        migrator.registerMigration("1.5") { db in
            for part in [owedTouches, teamRemovals, deviceLinks, listChanges] { try db.execute(sql: part) }
        }
        // Accounts and device links have fields that earlier releases cannot read.
        migrator.registerMigration("2.0") { _ in }
        return migrator
    }

    private static let log = """
        CREATE TABLE facts (
            id INTEGER PRIMARY KEY CHECK (id = 1), store INTEGER NOT NULL, epoch INTEGER NOT NULL,
            promised BLOB, founded BLOB, ring BLOB, given_back BLOB, joins_only INTEGER NOT NULL DEFAULT 0,
            crc INTEGER NOT NULL);
        CREATE TABLE hard_state (
            partition INTEGER PRIMARY KEY, term INTEGER NOT NULL, vote_node TEXT, vote_store INTEGER,
            crc INTEGER NOT NULL);
        -- Entries of all partitions in order of arrival: see LogWriter. position: see LogPosition. synced_at: by the
        -- wall clock, in microseconds. body: NULL where it is empty.
        CREATE TABLE log (
            slot INTEGER PRIMARY KEY, position INTEGER NOT NULL, term INTEGER NOT NULL, kind INTEGER NOT NULL,
            crc INTEGER NOT NULL, synced_at INTEGER NOT NULL, body BLOB);
        CREATE INDEX log_configurations ON log (position) WHERE kind = 2;
        -- Needs no checksum: that of the row it points to covers the position.
        CREATE TABLE log_index (position INTEGER PRIMARY KEY, slot INTEGER NOT NULL);
        -- One row: the slot up to which the whole log is indexed.
        CREATE TABLE commits (
            id INTEGER PRIMARY KEY CHECK (id = 1), number INTEGER NOT NULL, crc INTEGER NOT NULL);
        """

    private static let state = """
        CREATE TABLE applied (
            partition INTEGER PRIMARY KEY, idx INTEGER NOT NULL, last_stamp INTEGER NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE accounts (
            partition INTEGER NOT NULL, user BLOB NOT NULL, record BLOB, needs_cleanup INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, user)) WITHOUT ROWID;
        CREATE INDEX accounts_to_clean ON accounts (partition) WHERE needs_cleanup;
        -- The conversations that a user is or was in. A table, not an index, so that it has checksums.
        CREATE TABLE memberships (
            partition INTEGER NOT NULL, user BLOB NOT NULL, id BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, user, id)) WITHOUT ROWID;
        CREATE TABLE quotas (
            partition INTEGER NOT NULL, user BLOB NOT NULL, conversations INTEGER NOT NULL, members INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, user)) WITHOUT ROWID;
        CREATE TABLE totals (
            partition INTEGER PRIMARY KEY, accounts INTEGER NOT NULL, conversations INTEGER NOT NULL,
            last_sent_at INTEGER NOT NULL, crc INTEGER NOT NULL);
        -- Where accounts are found by the beginning of a name: see SearchKey.
        CREATE TABLE names (
            partition INTEGER NOT NULL, key TEXT NOT NULL, user BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, key, user)) WITHOUT ROWID;
        CREATE INDEX names_users ON names (partition, user);
        CREATE TABLE devices (
            partition INTEGER NOT NULL, user BLOB NOT NULL, device TEXT NOT NULL, start_at INTEGER NOT NULL,
            created_at INTEGER NOT NULL, seen_at INTEGER NOT NULL, tokens BLOB, push BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, user, device)) WITHOUT ROWID;
        CREATE TABLE signing_keys (
            partition INTEGER NOT NULL, id TEXT NOT NULL, secret BLOB, created_at INTEGER NOT NULL,
            active_at INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (partition, id)) WITHOUT ROWID;
        CREATE TABLE api_keys (partition INTEGER PRIMARY KEY, list BLOB, crc INTEGER NOT NULL);
        CREATE TABLE ring (partition INTEGER PRIMARY KEY, ring BLOB, crc INTEGER NOT NULL);
        -- Who hides how far they have read.
        CREATE TABLE receipts_hidden (
            partition INTEGER NOT NULL, user BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, user)) WITHOUT ROWID;
        CREATE TABLE reports (
            partition INTEGER NOT NULL, conversation BLOB NOT NULL, seq INTEGER NOT NULL, reporter BLOB NOT NULL,
            reason TEXT NOT NULL, reported_at INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, conversation, seq, reporter)) WITHOUT ROWID;
        CREATE TABLE files (
            partition INTEGER NOT NULL, id BLOB NOT NULL, record BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, id)) WITHOUT ROWID;
        CREATE TABLE calls (
            partition INTEGER NOT NULL, node TEXT NOT NULL, store INTEGER NOT NULL, id INTEGER NOT NULL,
            oldest INTEGER NOT NULL, answer INTEGER NOT NULL, idx INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, node, store, id)) WITHOUT ROWID;
        -- How far webhooks have read the log.
        CREATE TABLE feeds (
            partition INTEGER NOT NULL, name TEXT NOT NULL, idx INTEGER NOT NULL, pause_reason TEXT,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, name)) WITHOUT ROWID;
        CREATE TABLE conversation_keys (
            key INTEGER PRIMARY KEY, partition INTEGER NOT NULL, id BLOB NOT NULL, crc INTEGER NOT NULL,
            UNIQUE (partition, id));
        CREATE TABLE conversations (
            conversation INTEGER PRIMARY KEY, type INTEGER NOT NULL, name TEXT, avatar TEXT,
            created_at INTEGER NOT NULL, creator BLOB NOT NULL, parameters_hash INTEGER NOT NULL, floor INTEGER NOT NULL, id_floor INTEGER NOT NULL,
            mark_seq INTEGER NOT NULL, mark_at INTEGER NOT NULL,
            ttl INTEGER NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE members (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, role INTEGER NOT NULL, ranges BLOB,
            has_written INTEGER NOT NULL, settings BLOB, crc INTEGER NOT NULL, PRIMARY KEY (conversation, user)) WITHOUT ROWID;
        CREATE TABLE cursors (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, device TEXT NOT NULL, seq INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, user, device)) WITHOUT ROWID;
        CREATE TABLE push_setup (
            partition INTEGER PRIMARY KEY, key BLOB, is_on INTEGER NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE push_marks (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, device TEXT NOT NULL, settled INTEGER NOT NULL,
            shown INTEGER NOT NULL, cleared INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, user, device)) WITHOUT ROWID;
        -- id: the conversation's, which need not exist.
        CREATE TABLE send_orders (
            partition INTEGER NOT NULL, id BLOB NOT NULL, session INTEGER NOT NULL, run INTEGER NOT NULL,
            counter INTEGER NOT NULL, idx INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, id, session)) WITHOUT ROWID;
        """

    private static let messages = """
        -- The body is in the log at idx.
        CREATE TABLE messages (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, idx INTEGER NOT NULL, sent_at INTEGER NOT NULL,
            content_hash INTEGER NOT NULL, number INTEGER NOT NULL, target INTEGER NOT NULL,
            last_message_at INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        -- Each message's latest change of each kind (see ChangeKind).
        CREATE TABLE message_changes (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, kind INTEGER NOT NULL, seq INTEGER NOT NULL,
            value BLOB, crc INTEGER NOT NULL, PRIMARY KEY (conversation, target, kind)) WITHOUT ROWID;
        CREATE TABLE reactions (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, user BLOB NOT NULL, emoji TEXT NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, target, user)) WITHOUT ROWID;
        CREATE TABLE mentions (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, seq INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, user, seq)) WITHOUT ROWID;
        -- Messages with an expiry time that are not deleted yet.
        CREATE TABLE expiring (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, partition INTEGER NOT NULL,
            expires_at INTEGER NOT NULL, sender BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        CREATE INDEX expiring_at ON expiring (partition, expires_at);
        -- Hashes of message ids: see MessageIDIndex. Id and sender are read from the log.
        CREATE TABLE message_ids (
            conversation INTEGER NOT NULL, bucket INTEGER NOT NULL, last_seq INTEGER NOT NULL, ids BLOB,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, bucket, last_seq)) WITHOUT ROWID;
        """

    private static let histories: String = """
        -- The terms of the entries up to a log's base. The blob ends with a checksum, and is ignored if that is wrong.
        CREATE TABLE base_terms (partition INTEGER PRIMARY KEY, terms BLOB NOT NULL);
        -- Replicas with another history than the cluster. Needs no checksum: one that runs again is found out again.
        CREATE TABLE set_aside (partition INTEGER PRIMARY KEY);
        """

    private static let groups: String = """
        CREATE TABLE descriptions (conversation INTEGER PRIMARY KEY, text TEXT NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE newcomers (
            partition INTEGER NOT NULL, user BLOB NOT NULL, created_at INTEGER NOT NULL, newcomer BLOB,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, user, created_at)) WITHOUT ROWID;
        """

    private static let extensions: String = """
        CREATE INDEX pin_changes ON message_changes (conversation, seq) WHERE \(isPinChange);
        CREATE TABLE votes (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, user BLOB NOT NULL, options TEXT NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, target, user)) WITHOUT ROWID;
        CREATE TABLE voice_calls (
            partition INTEGER NOT NULL, conversation BLOB NOT NULL, id BLOB NOT NULL, record BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, conversation, id)) WITHOUT ROWID;
        CREATE TABLE call_messages (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, caller BLOB NOT NULL, is_missed INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        CREATE TABLE thread_replies (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, root INTEGER NOT NULL, sender BLOB NOT NULL,
            sent_at INTEGER NOT NULL, gone_at INTEGER NOT NULL, is_aside INTEGER NOT NULL, asides INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        CREATE INDEX thread_replies_by_root ON thread_replies (conversation, root, seq, gone_at, sender, sent_at, is_aside);
        CREATE INDEX thread_replies_in_main ON thread_replies (conversation, sender, seq) WHERE NOT is_aside;
        CREATE TABLE thread_follows (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, root INTEGER NOT NULL, is_following INTEGER NOT NULL,
            read INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (conversation, user, root)) WITHOUT ROWID;
        CREATE INDEX thread_follows_by_root ON thread_follows (conversation, root, user);
        CREATE TABLE push_lines (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, device TEXT NOT NULL, marks BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, user, device)) WITHOUT ROWID;
        """

    private static let replacedChanges: String = """
        CREATE TABLE replaced_changes (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, user BLOB NOT NULL, id BLOB NOT NULL,
            content_hash INTEGER NOT NULL, seq INTEGER NOT NULL, sent_at INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, target, user, id)) WITHOUT ROWID;
        """

    private static let messagesAboveMarks: String = """
        ALTER TABLE call_messages RENAME TO messages_above_marks;
        ALTER TABLE messages_above_marks RENAME COLUMN caller TO sender;
        ALTER TABLE messages_above_marks RENAME COLUMN is_missed TO counts_for_others;
        """

    private static let choiceTimes: String = """
        CREATE TABLE choice_times (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, user BLOB NOT NULL, kind INTEGER NOT NULL,
            device INTEGER NOT NULL, chosen_at INTEGER NOT NULL, seq INTEGER NOT NULL, sent_at INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (conversation, target, user, kind)) WITHOUT ROWID;
        """

    private static let teams: String = """
        CREATE TABLE teams (partition INTEGER PRIMARY KEY, team BLOB NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE group_erasures (
            partition INTEGER NOT NULL, conversation BLOB NOT NULL, seq INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, conversation)) WITHOUT ROWID;
        """

    private static let owedTouches: String = """
        CREATE TABLE owed_touches (
            partition INTEGER NOT NULL, user BLOB NOT NULL, cause INTEGER NOT NULL, entry INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, user, cause)) WITHOUT ROWID;
        """

    private static let teamRemovals: String = """
        CREATE TABLE team_removals (
            partition INTEGER NOT NULL, user BLOB NOT NULL, removal BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, user)) WITHOUT ROWID;
        """

    private static let listChanges: String = """
        -- Differs between replicas: see JournalRow.
        CREATE TABLE list_changes (
            partition INTEGER NOT NULL, subject INTEGER NOT NULL, viewer INTEGER NOT NULL, idx INTEGER NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, subject, viewer)) WITHOUT ROWID;
        """

    private static let deviceLinks: String = """
        CREATE TABLE device_links (
            partition INTEGER NOT NULL, id BLOB NOT NULL, link BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, id)) WITHOUT ROWID;
        """

    private static let scheduledMessages: String = """
        CREATE TABLE scheduled_messages (
            partition INTEGER NOT NULL, sender BLOB NOT NULL, conversation BLOB NOT NULL, id BLOB NOT NULL,
            message BLOB NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (partition, sender, conversation, id)) WITHOUT ROWID;
        """

    private static let frozenTotals: String = """
        CREATE TABLE frozen_totals (
            conversation INTEGER NOT NULL, target INTEGER NOT NULL, left_at INTEGER NOT NULL, seq INTEGER NOT NULL,
            counts TEXT NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (conversation, target, left_at)) WITHOUT ROWID;
        """

    private static let threadSightings: String = """
        CREATE TABLE thread_sightings (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, root INTEGER NOT NULL, seen INTEGER NOT NULL,
            hid_at INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (conversation, user, root)) WITHOUT ROWID;
        CREATE INDEX thread_sightings_by_root ON thread_sightings (conversation, root, user);
        DROP INDEX thread_replies_in_main;
        CREATE INDEX thread_replies_in_main ON thread_replies (conversation, seq, root, sender) WHERE NOT is_aside;
        """

    private static let identityLinks: String = """
        CREATE TABLE identity_links (
            partition INTEGER NOT NULL, identity BLOB NOT NULL, user BLOB NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, identity)) WITHOUT ROWID;
        """

    private static let incomingHooks: String = """
        CREATE TABLE incoming_hooks (
            partition INTEGER NOT NULL, conversation BLOB NOT NULL, id BLOB NOT NULL, user BLOB NOT NULL,
            creator BLOB NOT NULL, created_at INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, conversation, id)) WITHOUT ROWID;
        """

    /// Selects the rows of `accounts` that may need erasing. Byte 17 of a record is the length of its username, which
    /// erasing empties. A deleted account's record ends with 1, but so can a live one's, so callers must check.
    static let isToErase = "NOT needs_cleanup AND substr(record, -1) = x'01' AND substr(record, 17, 1) != x'00'"
    /// Of `message_changes`: it holds a conversation's name and avatar.
    static let isNaming = "kind IN (8, 9) AND value IS NOT NULL"
    /// Likewise: it is a change of the conversation itself.
    static let isAnnouncement = "kind BETWEEN 7 AND 10"
    /// Likewise: it has pinned or unpinned its message.
    static let isPinChange: String = "kind = 3"
    /// Likewise: its message is pinned. The value ends with that flag.
    static let isPin = "kind = 3 AND substr(value, -1) = x'01'"

    private static let additions = """
        CREATE INDEX accounts_to_erase ON accounts (partition) WHERE \(isToErase);
        CREATE INDEX namings ON message_changes (conversation, target) WHERE \(isNaming);
        CREATE INDEX announcements ON message_changes (conversation, target) WHERE \(isAnnouncement);
        CREATE INDEX pins ON message_changes (conversation, target) WHERE \(isPin);
        -- Deleted messages are not unread.
        CREATE INDEX deleted_messages ON message_changes (conversation, target) WHERE kind = 2;
        -- The accounts above `user` are in `names` by the rules of 1.0. Needs no checksum: it only paces their renewal.
        CREATE TABLE stale_names (partition INTEGER PRIMARY KEY, user BLOB NOT NULL);
        INSERT INTO stale_names SELECT partition, zeroblob(16) FROM totals WHERE accounts > 0;
        CREATE TABLE bases (partition INTEGER PRIMARY KEY, base BLOB NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE installations (
            partition INTEGER PRIMARY KEY, header BLOB NOT NULL, pieces INTEGER NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE removals (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, removed_at INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        -- Entries that may be dead: see LogSweep. Needs no checksum: it only says where to look.
        CREATE TABLE unswept (
            partition INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL,
            PRIMARY KEY (partition, first, last)) WITHOUT ROWID;
        INSERT INTO unswept SELECT partition, 1, idx FROM applied WHERE idx > 0;
        -- The partitions in which a user is or was a member of something, and whether that is known of all users.
        CREATE TABLE footprints (
            partition INTEGER NOT NULL, user BLOB NOT NULL, partitions BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, user)) WITHOUT ROWID;
        CREATE TABLE footprint_stages (
            partition INTEGER PRIMARY KEY, stage INTEGER NOT NULL, cluster BLOB NOT NULL, crc INTEGER NOT NULL);
        CREATE TABLE attachments (
            conversation INTEGER NOT NULL, seq INTEGER NOT NULL, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, seq)) WITHOUT ROWID;
        CREATE TABLE conversation_rules (conversation INTEGER PRIMARY KEY, rules BLOB, crc INTEGER NOT NULL);
        CREATE TABLE invites (
            conversation INTEGER NOT NULL, id BLOB NOT NULL, invite BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, id)) WITHOUT ROWID;
        CREATE TABLE restraints (
            conversation INTEGER NOT NULL, user BLOB NOT NULL, restraint BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (conversation, user)) WITHOUT ROWID;
        CREATE TABLE sign_up_invites (
            partition INTEGER NOT NULL, id BLOB NOT NULL, invite BLOB, crc INTEGER NOT NULL,
            PRIMARY KEY (partition, id)) WITHOUT ROWID;
        CREATE TABLE open_answers (
            partition INTEGER NOT NULL, conversation BLOB NOT NULL, seq INTEGER NOT NULL, sender BLOB NOT NULL,
            crc INTEGER NOT NULL, PRIMARY KEY (partition, conversation, seq)) WITHOUT ROWID;
        -- The directory of open conversations.
        CREATE TABLE listings (
            partition INTEGER NOT NULL, id BLOB NOT NULL, type INTEGER NOT NULL, name TEXT, avatar TEXT,
            members INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (partition, id)) WITHOUT ROWID;
        CREATE INDEX listings_by_size ON listings (partition, members, id);
        """
}
