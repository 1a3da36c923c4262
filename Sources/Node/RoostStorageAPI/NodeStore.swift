package import RoostChat
package import RoostCore
package import RoostModel

/// What one partition writes in a batch. Parts are written in the order given here.
package struct PartitionWrite: Sendable {
    package var partition: PartitionID
    package var hardState: RaftHardState?
    /// Everything derived from the partition's log is deleted first: the log is replayed after it.
    package var clearsState: Bool
    /// Entries whose rows are damaged, from another replica.
    package var repairs: [RaftEntry]
    /// Entries from this index on are removed first. From 1 on, the base goes with them, unless one is given.
    package var truncateFrom: UInt64?
    package var entries: [RaftEntry]
    package var install: InstallStep?
    package var changes: [StateChange]
    /// The last entry that the state tables reflect after this write.
    package var appliedIndex: UInt64?
    /// The newest HLC stamp up to `appliedIndex`.
    package var lastStamp: Int64?
    /// The log's base. Each write that has one also takes a step of the sweep below it: see `needsSweep`.
    package var base: RaftBase?
    /// Files the next accounts anew in `names`: see `partitionWithStaleNames`.
    package var renewsNames = false
    /// Repairs the partition's only copy. Such a write has no other part.
    package var salvage: (any SalvagePlan)?
    package init(
        partition: PartitionID, hardState: RaftHardState? = nil, clearsState: Bool = false, repairs: [RaftEntry] = [],
        truncateFrom: UInt64? = nil, entries: [RaftEntry] = [], install: InstallStep? = nil,
        changes: [StateChange] = [], appliedIndex: UInt64? = nil, lastStamp: Int64? = nil, base: RaftBase? = nil
    ) {
        self.partition = partition
        self.hardState = hardState
        self.clearsState = clearsState
        self.repairs = repairs
        self.truncateFrom = truncateFrom
        self.entries = entries
        self.install = install
        self.changes = changes
        self.appliedIndex = appliedIndex
        self.lastStamp = lastStamp
        self.base = base
    }

    /// Approximate size in memory.
    package var approximateBytes: Int {
        entries.reduce(128 + changes.count * MemoryLayout<StateChange>.stride) { $0 + $1.heldBytes }
    }
}

/// The damage that a store has found in a partition without other copies, and what it will do about it.
package protocol SalvagePlan: Sendable {
    /// Rows that become what they were.
    var correctedRows: Int { get }
    /// Rows that are beyond repair, and are deleted or replaced.
    var abandonedRows: Int { get }
}

/// The node's own persistent state, outside any partition.
package struct NodeFacts: Sendable, Equatable {
    package var store: StoreID
    package var epoch: Epoch
    /// A founding record that this node has agreed to, but that is not confirmed yet.
    package var promised: FoundingRecord?
    package var founded: FoundingRecord?
    /// The newest ring seen. Nil until it first changes after the founding.
    package var ring: Ring?
    /// Ascending by partition.
    package var givenBack: [GivenBack]
    /// An earlier database was set aside, so this node may join a cluster but not found one.
    package var joinsOnly: Bool
    /// Partitions whose replica here holds another history than the cluster. It is kept, and never runs. Ascending.
    package var setAside: [PartitionID] = []
    package init(
        store: StoreID, epoch: Epoch, promised: FoundingRecord? = nil, founded: FoundingRecord? = nil,
        ring: Ring? = nil, givenBack: [GivenBack] = [], joinsOnly: Bool = false
    ) {
        self.store = store
        self.epoch = epoch
        self.promised = promised
        self.founded = founded
        self.ring = ring
        self.givenBack = givenBack
        self.joinsOnly = joinsOnly
    }

    /// Whether the cluster was restored and has not taken over. It may then run beside the cluster that it was copied
    /// from, so it must leave the outside world alone. A node that lacks the newest ring errs on the side of true.
    package var isRehearsal: Bool {
        founded.map { ClusterLineage.beginsAsRehearsal($0.clusterID) } == true && ring?.hasTakenOver != true
    }

    package func givenBack(in partition: PartitionID) -> GivenBack? { givenBack.first { $0.partition == partition } }

    /// This node's replicas of the partition with a lower number have been given back.
    package func lowestReplicaNumber(in partition: PartitionID) -> UInt64 { givenBack(in: partition)?.number ?? 0 }

    package mutating func set(_ item: GivenBack) {
        givenBack.removeAll { $0.partition == item.partition }
        givenBack.append(item)
        givenBack.sort { $0.partition < $1.partition }
    }
}

/// What is in the database of one partition when the node starts.
package struct RestoredPartition: Sendable {
    package var hardState: RaftHardState
    package var base: RaftBase
    /// At least that of the base.
    package var lastIndex: UInt64
    /// Runs of equal terms above the base: (first index, term), ascending.
    package var termRuns: [(firstIndex: UInt64, term: UInt64)]
    /// Configuration entries above the base, ascending.
    package var configurations: [RaftEntry]
    /// Without accounts and conversations, which are loaded when they are needed.
    package var state: StateSnapshot
    /// Set if a state row is damaged. `state` is then empty, and the tables must be rebuilt.
    package var stateDamage: String?
    /// Damaged rows that Raft cannot start without: their term is unknown, they hold a configuration, or they may be
    /// uncommitted. If there are any, `termRuns` and `configurations` are incomplete.
    package var missing: [LogDamage]
    /// Other damaged rows found on the way.
    package var holes: [LogDamage]
    /// A snapshot whose installation has begun and not finished.
    package var installation: Installation?

    package init(
        hardState: RaftHardState, base: RaftBase, lastIndex: UInt64, termRuns: [(firstIndex: UInt64, term: UInt64)],
        configurations: [RaftEntry], state: StateSnapshot, stateDamage: String?, missing: [LogDamage],
        holes: [LogDamage], installation: Installation?
    ) {
        self.hardState = hardState
        self.base = base
        self.lastIndex = lastIndex
        self.termRuns = termRuns
        self.configurations = configurations
        self.state = state
        self.stateDamage = stateDamage
        self.missing = missing
        self.holes = holes
        self.installation = installation
    }

    /// Whether only a snapshot can bring the tables up to the log.
    package var lacksState: Bool { state.appliedIndex < base.index || installation != nil }
}

/// Synchronous access to a node's database. One thread writes; any thread may read.
package protocol NodeStore: ChatStore, KnownMessages {
    // Writer.
    /// All writes of the batch in one transaction, synced (`synchronous=FULL`) when this returns.
    func commit(_ writes: [PartitionWrite]) throws(StoreError)
    func saveFacts(_ facts: NodeFacts) throws(StoreError)
    /// Does the work that commits have put off so that they could be reported sooner, if there is enough of it.
    func checkpoint() throws(StoreError)
    /// Gives some unused space back to the file system. Returns whether there is more to do.
    func tidy() throws(StoreError) -> Bool
    /// Takes a step towards files that hold nothing of what was deleted or replaced before the first step. Returns
    /// whether there is more to do.
    func wipe() throws(StoreError) -> Bool
    /// Takes only the first step of `wipe`, after which commits do its work by overwriting old data. Returns false if a
    /// reader is in the way.
    func beginWipe() throws(StoreError) -> Bool

    // Readers.
    func loadFacts() throws(StoreError) -> NodeFacts?
    func loadPartition(_ partition: PartitionID) throws(StoreError) -> RestoredPartition
    /// Whether rows at or below the base wait to be dropped. Writing the base again takes the next step.
    func needsSweep(_ partition: PartitionID) throws(StoreError) -> Bool
    /// Reads rows of the state tables, and the index of the last entry applied to them, from one snapshot.
    func loadRows(_ request: StateRequest, of partition: PartitionID) throws(StoreError) -> (StateRows, UInt64)
    /// Returns a request for all accounts and conversations of the partition. Only tests and simulations need it.
    func requestForEverything(in partition: PartitionID) throws(StoreError) -> StateRequest
    /// For the core executor: like `knownMessage`, it never waits for another read.
    func lookUp(_ request: StateRequest, of partition: PartitionID) throws(StoreError) -> StateRows
    /// The `storedHash` of every message id that the tables have of a conversation.
    func messageIDs(partition: PartitionID, conversation: ConversationID) throws(StoreError) -> BloomFilter
    /// A partition with accounts whose names are filed by the rules of an older version.
    func partitionWithStaleNames() throws(StoreError) -> PartitionID?
    /// Updates the search index for about `maxBytes` of text. Returns the bytes, or 0 if it was up to date.
    func indexMessages(maxBytes: Int) throws(StoreError) -> Int
    /// Takes removed words out of the index's files, and gives some space back. Returns whether there is more to do.
    func tidyIndex() throws(StoreError) -> Bool

    /// Checks the rows that follow `place`, about `limit` of them and `maxBytes` of bodies.
    func scrub(_ place: ScrubPlace, limit: Int, maxBytes: Int) throws(StoreError) -> ScrubStep
    /// The reason, if a lookup or write found a damaged state row. Decisions based on later lookups are void, and the
    /// tables must be rebuilt.
    func distrust(of partition: PartitionID) -> String?
    /// The database can't be trusted any more: nothing is written from now on, and the next start sets it aside.
    func condemn(_ reason: String)
    /// Says whether no other node could replace this database. A damaged page then does not condemn it, and a write that
    /// meets a damaged row distrusts the partition instead of failing.
    func holdsOnlyCopy(_ isOnlyCopy: Bool)
    /// Whether a page of the only copy has failed its check since the last salvage.
    var hasSuspectPages: Bool { get }
    /// Reads all tables and the partition's log, whose replica must be stopped until the plan is written.
    /// - Parameter mayGiveUp: false if rows may only be corrected, because another replica may have a vote.
    func planSalvage(of partition: PartitionID, among partitions: Int, mayGiveUp: Bool) throws(StoreError)
        -> any SalvagePlan
    /// What salvages had to give up, until an operator has taken note of it.
    var losses: [String] { get }
    /// The size of the database in bytes.
    func size() throws(StoreError) -> UInt64

    /// Bytes returned to the file system since the store was opened.
    var bytesGivenBack: UInt64 { get }

    /// Calls after it fail.
    func close() throws(StoreError)
}
