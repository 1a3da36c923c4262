/// Holds a *duty*, a background job of a partition's leader, for one term. With it comes the function that runs the
/// duty's *errands*: work that the duty hands to the node, such as posting to a webhook.
///
/// It is safe to send, because only its partition touches the duty. Callbacks use it only to say which duty a result is
/// for.
package final class Assignment<Work: Duty>: AnyAssignment, @unchecked Sendable {
    /// Runs an errand on the node's core executor. It may call `answer` on that executor to give the duty a result.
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
    /// `pace` and `heeds` forward to the duty, so that callers need not look up the duty's type at run time.
    var pace: DutyPace { get }
    func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool
}
