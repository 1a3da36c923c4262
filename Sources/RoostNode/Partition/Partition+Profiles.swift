internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// A new name or avatar travels as a signal: from the account's leader to all leaders, and from each to the sessions of
/// those who share a conversation with the user.
extension Node {
    func spread(_ profiles: [Person]) {
        let leaders = (0..<partitionCount).compactMap { leader(of: PartitionID(UInt16($0))) }
        for leader in Set(leaders).sorted() { send(signal: .profiles(profiles), to: leader) }
    }

    func received(_ profiles: [Person]) {
        for person in profiles {
            let home = PartitionID(of: person.user.uuid, count: partitionCount)
            for partition in sortedPartitions { partition.onCore { $0.tellProfile(person, isHome: $0.id == home) } }
        }
    }
}
