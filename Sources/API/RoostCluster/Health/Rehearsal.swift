/// A restored cluster is a rehearsal until its operator lets it take over.
package enum Rehearsal {
    /// What a restored cluster does not do until it has taken over, in words for operators.
    package static let limits: String =
        "It sends no webhook and no push, changes nothing in a bucket, and writes to no other cluster's backups. Its API "
        + "keys, incoming webhooks and the invite links of groups do not work."
}
