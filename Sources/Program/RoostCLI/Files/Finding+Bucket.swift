internal import RoostFiles

extension Finding {
    /// Turns the check of the S3 bucket for attachments into a result of `roost doctor`.
    init(_ check: BucketCheck) {
        self = Finding(check.finding)
            .warn(if: check.severity == .warning, check.remedy)
            .fail(if: check.severity == .failure, check.remedy)
    }
}
