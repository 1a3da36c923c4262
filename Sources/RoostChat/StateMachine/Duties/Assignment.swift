/// A duty in office, for one term of one partition, and the way out for its errands.
///
/// Safe to send: only its partition touches the duty. Callbacks merely say which one an answer is for.
package final class Assignment<Work: Duty>: AnyAssignment, @unchecked Sendable {
    /// Runs an errand on the core executor, and may answer it there.
    package typealias Runner = @Sendable (Work.Errand, _ answer: @escaping @Sendable (Work.Answer) -> Void) -> Void

    package var duty: Work
    package let run: Runner

    package init(_ duty: Work, errands run: @escaping Runner) {
        self.duty = duty
        self.run = run
    }

    package convenience init(_ duty: Work) where Work.Errand == Never { self.init(duty) { _, _ in } }

    package var pace: DutyPace { duty.pace }
    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { duty.heeds(output, state) }
}

/// Lets the assignments of different duties share a list.
package protocol AnyAssignment: AnyObject, Sendable {
    associatedtype Work: Duty
    var duty: Work { get set }
    var run: Assignment<Work>.Runner { get }
    /// These two are the duty's, for callers that would have to look up its type.
    var pace: DutyPace { get }
    func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool
}
