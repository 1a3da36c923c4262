package enum Release {
    /// The only place that states the server's version. Packages take it from `roost --version`.
    package static let version = "2.0.0"
}
