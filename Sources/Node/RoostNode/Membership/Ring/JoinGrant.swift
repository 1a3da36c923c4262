package import RoostCore

/// What a blank node receives when it is admitted to the cluster.
package struct JoinGrant: Sendable, Equatable {
    package var record: FoundingRecord
    package var ring: Ring
    package init(record: FoundingRecord, ring: Ring) { (self.record, self.ring) = (record, ring) }
}

package struct RingRefusal: Error, Sendable, Equatable {
    /// One line for the operator.
    package var reason: String
    /// A later attempt may succeed.
    package var retry: Bool
    package init(_ reason: String, retry: Bool) { (self.reason, self.retry) = (reason, retry) }

    /// The change may or may not have been made.
    package static let unanswered = RingRefusal("partition 0 does not answer", retry: true)
}
