/// The section `previews` of `cluster.json`, which configures previews of links.
package struct PreviewConfig: Sendable, Equatable {
    /// Whether nodes fetch web pages to make previews for their users. A sender may add a preview of their own to a
    /// message either way.
    package var isEnabled: Bool = false
    package var allowedHosts: AllowedHosts = AllowedHosts()
    package init() {}
}
