import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Responds to a client's `overview` frame. A round of reads between the nodes costs far more than a further read in the
/// same round. So a session with `features=overview` is *held* until that frame comes, and then its subscriptions, its
/// check of presence and the overview's reads all leave in one turn.
///
/// Passing `since` in the WebSocket's URL would save the client a round trip, but the list of watched users does not
/// fit into a URL. Reading from the node's own replicas would save packets only in a cluster of three, and a block
/// would hide presence late. A slow partition delays all parts of the overview, and one without a leader is skipped.
extension Device {
    /// Subscribes a held session to its partitions, and checks whose presence it may watch.
    func release() {
        guard exchange(&isHeld, with: false), socket != nil else { return }
        node.onCore { [wanted = partitions.all] in _ = $0.streams.join(self, to: wanted, atOnce: true) }
        user.onCore { $0.check(self.slot) }
    }

    func handle(_ asked: ClientOverview) {
        release()
        guard let writer = request.overview, !hasAskedForOverview else {
            return refuse(.invalidField, "op: a session gets one overview; use the HTTP routes after it", id: asked.id)
        }
        let given: ListState? = asked.since.flatMap(writer.state)
        guard given != nil || asked.since == nil else {
            return refuse(.invalidField, ListState.complaint, id: asked.id)
        }
        hasAskedForOverview = true
        let footprint = partitions.all.all
        let accountVersion = notifying.beginRead()
        node.onCore { node in
            node.readOverview(asked, since: given, of: self, in: footprint) { [weak self] reads in
                self?.onCore { $0.notifying.take(reads.home?.value, readAt: accountVersion) }
                writer.finish(reads) { [weak self] text in self?.onCore { $0.write(text) } }
            }
        }
    }
}

extension Node {
    fileprivate func readOverview(
        _ asked: ClientOverview, since given: ListState?, of device: Device, in footprint: [PartitionID],
        _ done: @escaping @Sendable (Overview.Reads) -> Void
    ) {
        let user = device.user.id
        let query = ListQuery(
            ConversationListRead(of: user, after: nil, limit: Overview.pageSize), since: given, isLean: device.isLean,
            in: ring.record?.clusterID ?? .zero, wall: wall(), now: now())
        let home = WithFootprint(AccountRead(user))
        let people = byPartition(Set(asked.people).sorted())
        let homes = people.keys.sorted()
        let calls: [(PartitionID, CallKind)] =
            [(context.partition(of: user), .read(home.request))]
            + footprint.map { ($0, .read(query.read(of: $0, footprint).request)) }
            + homes.map { ($0, .read(PeopleRead(people[$0] ?? []).request)) }
        let deadline = now() + UInt64(configuration.timing.httpTimeoutMilliseconds) * 900_000
        leaders.callEach(calls, .skipsLeaderless, deadline: deadline) { outcomes in
            let results = outcomes.map(\.answer)
            let profiles = Gathered(results.suffix(homes.count), of: homes) { PeopleRead(people[$0] ?? []) }
            done(
                Overview.Reads(
                    id: asked.id, given: given, query: query, footprint: footprint,
                    home: try? home.result(results[0]).get(),
                    changes: Gathered(results.dropFirst(), of: footprint) { query.read(of: $0, footprint) },
                    people: profiles.failure == nil ? profiles.value.flatMap(\.answer) : nil))
        }
    }
}
