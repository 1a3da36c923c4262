/// Computes Raft's terms so that a term identifies one election, even if a majority has forgotten an earlier election.
/// See docs/internals/decisions/0043-two-histories.md.
///
/// A term's high bits count the elections, and its low bits are drawn at random by the candidate. Nodes up to version
/// 1.1 simply add one to a term. They can be in the same group, because Raft only needs terms to rise.
package enum RaftTerm {
    private static let randomBits: UInt64 = 20

    /// Returns the term of the election after `term`.
    package static func following(_ term: UInt64, random: UInt64) -> UInt64 {
        (number(of: term) + 1) << randomBits | random % (1 << randomBits)
    }

    /// Returns the number of elections that a term stands for, which is what operators are shown.
    package static func number(of term: UInt64) -> UInt64 { term < 1 << randomBits ? term : term >> randomBits }
}
