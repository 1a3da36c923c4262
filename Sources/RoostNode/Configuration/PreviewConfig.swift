/// The section `previews` of `cluster.json`.
package struct PreviewConfig: Sendable, Equatable {
    /// Whether nodes fetch pages for their users. A sender may add a preview to a message either way.
    package var isEnabled: Bool = false
    package var allowedHosts: AllowedHosts = AllowedHosts()
    package init() {}
}
