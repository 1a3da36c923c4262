package import RoostAPI
internal import RoostConfig
internal import RoostNode

extension ServerFeature {
    package static let previews: ServerFeature = ServerFeature(parts: [PreviewRoutes.self], readKeys: readPreviewKeys)

    /// Reads the section `previews` of `cluster.json`.
    private static func readPreviewKeys(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        guard let section = try root.take("previews")?.section() else { return }
        config.features.previews.isEnabled = try section.take("enabled")?.bool() ?? false
        config.features.previews.allowedHosts = try AllowedHosts(in: section, of: config.nodes)
        try section.finish()
    }
}
