package import RoostAPI
internal import WebFiles

extension WebSource {
    /// The web pages and scripts that are built into the program. They are loaded in this module so that changing a
    /// page does not recompile the optimised modules.
    package static let program: WebSource = embedding(
        Dictionary(uniqueKeysWithValues: BuiltFile.all.map { ($0.path.description, $0.contents) }),
        version: BuiltFile.version)
}
