import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostChat

/// The search for the members who are passed over when an owner leaves.
@Suite struct UnfitHeirsTests {
    private let owner = user(1)
    private var leaving: ChangeMembersCommand {
        ChangeMembersCommand(conversation: group(1), actor: owner, users: [owner], action: .remove)
    }

    private func guest(_ number: UInt64) -> AccountRecord {
        var record = account(number)
        record.security.isGuest = true
        return record
    }

    /// Takes the read through its steps, as the leaders of all partitions would. Returns how many reads that took.
    private func search(in machine: Machine, _ accounts: [UserID: AccountRecord]) throws -> (UnfitHeirs, reads: Int) {
        let replica = ReplicaView(
            state: machine.state, known: machine.tables, node: "n1", time: 0, generation: nil, isGone: false,
            group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        func answer(_ request: ReadRequest) throws -> ReadAnswer {
            if let read = request.read as? AccountRead { return read.answer(accounts[read.user]) }
            let read = try #require(request.read as? PeopleRead)
            let own = read.users.filter { PartitionID(of: $0.uuid, count: 32) == request.partition(count: 32) }
            return read.answer(own.compactMap { accounts[$0] }.map { Person($0) })
        }
        var step = UnfitHeirsRead(after: leaving).answer(in: replica)
        var reads = 0
        while true {
            switch step {
            case .answer(let unfit): return (unfit, reads)
            case .load(_, let next): step = next(replica)
            case .ask(let request, let next):
                reads += 1
                step = next(try answer(request))(replica)
            default: throw Rejection.unavailable
            }
        }
    }

    /// Finds the same members in the plain way: it passes over one heir after the other.
    private func searchOneByOne(in machine: Machine, _ accounts: [UserID: AccountRecord]) throws -> UnfitHeirs {
        let conversation = machine.state.conversations[try #require(machine.state.position(of: group(1)))]
        var change = leaving
        while change.unfitHeirs.lastResort.count < 200,
            let heir = change.heir(after: [owner], in: conversation, at: 0), let account = accounts[heir],
            !change.unfitHeirs.lastResort.contains(heir)
        {
            if account.isGuest {
                change.unfitHeirs.guests.append(heir)
            } else if account.disabled || account.profile.isBot {
                change.unfitHeirs.lastResort.append(heir)
            } else {
                break
            }
        }
        return change.unfitHeirs
    }

    @Test func aGroupOfGuestsTakesFewReads() throws {
        let guests = (2..<14_002).map(guest)
        var machine = Machine(limits: StateLimits(members: 20_000))
        machine.create(group(1), by: owner, with: guests.map(\.user))
        let (unfit, reads) = try search(in: machine, Dictionary(uniqueKeysWithValues: guests.map { ($0.user, $0) }))
        #expect(unfit == UnfitHeirs(guests: guests.map(\.user)))
        #expect(reads < 300)
        #expect(machine.apply(leaving.passingOver(unfit)) == .done)
        #expect(machine.role(user(2), in: group(1)) == .member)
    }

    @Test func aFitHeirTakesOneRead() throws {
        var machine = Machine()
        machine.create(group(1), by: owner, with: [user(2), user(3)])
        let (unfit, reads) = try search(in: machine, [user(2): account(2), user(3): guest(3)])
        #expect(unfit.isEmpty && reads == 1)
    }

    @Test(arguments: 0..<UInt64(24)) func batchesFindWhomSingleReadsFind(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var machine = Machine()
        var accounts: [UserID: AccountRecord] = [:]
        machine.create(group(1), seed % 4 == 0 ? .channel : .group, by: owner)
        for number in (2...UInt64(seed == 1 ? 400 : 60)).shuffled(using: &generator) {
            let kind = generator.next() % (seed % 3 == 1 ? 30 : 31)
            var record = kind < 10 ? guest(number) : account(number)
            record.disabled = (8..<20).contains(kind)
            record.profile.isBot = (20..<30).contains(kind)
            accounts[record.user] = record
            machine.change(group(1), .add, [record.user], by: owner)
            if generator.next() % 4 == 0 { machine.change(group(1), .promote, [record.user], by: owner) }
            guard generator.next() % 5 == 0 else { continue }
            machine.apply(
                Command(RestrictCommand(conversation: group(1), actor: owner, users: [record.user], .silence)))
        }
        #expect(try search(in: machine, accounts).0 == searchOneByOne(in: machine, accounts))
    }
}
